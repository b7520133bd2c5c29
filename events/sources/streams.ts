import { scopeName, type Scope } from "#events/hub/names.ts";
import type { Hub } from "#events/hub/hub.ts";
import type { DemandListener } from "#events/hub/wakes.ts";
import { auditStream, type AuditOptions } from "#events/sources/auditor.ts";
import { runStream, type Deliver, type StreamHealth } from "#events/sources/stream.ts";
import { listedThings } from "#platform/cluster-api/connection-state.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import { isKubeError } from "#platform/kube/errors.ts";
import type { ResourceType } from "#platform/kube/resource.ts";
import { MANAGEMENT, type Connection, type ResourceView } from "#platform/kube/view.ts";
import type { Clock } from "#platform/process/clock.ts";

interface Wanted {
  readonly view: ResourceView<unknown>;
  readonly scope: Scope;
  /** How many look at it. */
  count: number;
  /** Aborts the running watch; undefined while its connection is not up. */
  stop: AbortController | undefined;
  cancelLinger: (() => void) | undefined;
  cancelReopen: (() => void) | undefined;
  /** Since its last event no disruption was told. */
  healthy: boolean;
  /** When its last event came, monotonic ms; undefined before the first. */
  heardAt: number | undefined;
  /** Nobody waits for its first list: its kind is not installed and need not be, or another API server than the management cluster's refuses it. */
  excused: boolean;
  /** Its API server has said that it has no such resource type. */
  isNotServed?: boolean;
}

export interface StreamsOptions {
  readonly clock: Clock;
  /** A stream nobody looks at any more is kept this long: a Machine that goes is often followed by the next. */
  readonly lingerMs: number;
  readonly health: (connection: Connection) => StreamHealth;
  /** Whether another API server than the management cluster's lets its identity list these things. Told when that is known, and again and again. */
  readonly allowed?: (connection: Connection, things: string, isAllowed: boolean) => void;
  /** Takes every event of every stream. */
  readonly deliver: Deliver;
  /** A connection is looked at for the first time. */
  readonly connectionWanted: (connection: Connection) => void;
  /** Nobody looks at the connection any more. */
  readonly connectionUnwanted?: (connection: Connection) => void;
  /** Compares streams with their API server now and then; not at all when left out. */
  readonly audit?: AuditOptions | undefined;
}

/** Pause before a stream that ended by an error of our own, or because its list was too old, is opened anew, ms. */
const REOPEN_MS = 1_000;
/** A watch that was not heard of for so long, ms, counts as lost: twice the silence after which it is opened anew. */
const LONGEST_SILENCE_MS = 180_000;

/** Keeps exactly the watches running that somebody looks at, over the connections that are up. */
export class Streams implements DemandListener {
  readonly #options: StreamsOptions;
  readonly #wanted = new Map<string, Wanted>();
  readonly #clients = new Map<Connection, KubeClient>();
  #hub: Hub | undefined;

  constructor(options: StreamsOptions) {
    this.#options = options;
  }

  attach(hub: Hub): void {
    this.#hub = hub;
  }

  /** One more looks at this stream; each call is answered by one of {@link unwanted}, or holds for ever. */
  wanted(view: ResourceView<unknown>, scope: Scope): void {
    const name = scopeName(view.type, scope);
    const known = this.#wanted.get(name);
    if (known !== undefined) {
      known.count += 1;
      known.cancelLinger?.();
      known.cancelLinger = undefined;
      return;
    }
    const wanted: Wanted = {
      view,
      scope,
      count: 1,
      stop: undefined,
      cancelLinger: undefined,
      cancelReopen: undefined,
      healthy: false,
      heardAt: undefined,
      excused: false,
    };
    this.#wanted.set(name, wanted);
    this.#options.connectionWanted(scope.connection);
    this.#open(wanted);
  }

  unwanted(view: ResourceView<unknown>, scope: Scope): void {
    const wanted = this.#wanted.get(scopeName(view.type, scope));
    if (wanted === undefined) return;
    wanted.count -= 1;
    if (wanted.count > 0) return;
    wanted.cancelLinger?.();
    wanted.cancelLinger = this.#options.clock.schedule(this.#options.lingerMs, () => this.#drop(wanted));
  }

  /** A connection came up, or was replaced by one with other credentials: its streams start over. */
  connected(connection: Connection, client: KubeClient): void {
    this.#clients.set(connection, client);
    for (const wanted of this.#of(connection)) this.#open(wanted);
  }

  /** The connection is gone for good or for now; what it showed stays, as the last thing known. */
  disconnected(connection: Connection): void {
    this.#clients.delete(connection);
    for (const wanted of this.#of(connection)) this.#close(wanted);
  }

  client(connection: Connection): KubeClient | undefined {
    return this.#clients.get(connection);
  }

  /** Streams that are wanted, with whether their first list is complete and they were heard of lately, or nobody waits for that. */
  state(longestSilenceMs = LONGEST_SILENCE_MS): { name: string; ready: boolean; connection: Connection }[] {
    const now = this.#options.clock.monotonic();
    return [...this.#wanted].map(([name, { view, scope, heardAt, excused }]) => ({
      name,
      connection: scope.connection,
      ready:
        excused ||
        (heardAt !== undefined &&
          now - heardAt < longestSilenceMs &&
          (this.#hub?.index.listed(view, scope) ?? false)),
    }));
  }

  /** Resource types that are waited for, and that the management cluster does not have. */
  lacking(): ResourceType[] {
    const waiting = [...this.#wanted.values()].filter((each) => each.isNotServed === true && !each.excused);
    return [...new Set(waiting.map(({ view }) => view.type))];
  }

  stop(): void {
    for (const wanted of this.#wanted.values()) {
      wanted.cancelLinger?.();
      this.#close(wanted);
    }
    this.#wanted.clear();
  }

  #of(connection: Connection): Wanted[] {
    return [...this.#wanted.values()].filter(({ scope }) => scope.connection === connection);
  }

  #drop(wanted: Wanted): void {
    const { view, scope } = wanted;
    this.#close(wanted);
    this.#wanted.delete(scopeName(view.type, scope));
    this.#hub?.forget(view, scope);
    const others = this.#of(scope.connection);
    // What was said because of it is not said any more by anybody.
    if (!wanted.healthy && others.some(({ healthy }) => healthy))
      this.#options.health(scope.connection).alive();
    if (others.length > 0) return;
    this.#clients.delete(scope.connection);
    this.#options.connectionUnwanted?.(scope.connection);
  }

  #close(wanted: Wanted): void {
    wanted.cancelReopen?.();
    wanted.cancelReopen = undefined;
    wanted.stop?.abort();
    wanted.stop = undefined;
  }

  #open(wanted: Wanted): void {
    const client = this.#clients.get(wanted.scope.connection);
    const hub = this.#hub;
    if (client === undefined || hub === undefined) return;
    this.#close(wanted);
    const stop = new AbortController();
    wanted.stop = stop;
    const { clock, deliver, audit } = this.#options;
    const health = this.#healthOf(wanted);
    // A watch goes on by itself whatever its server does; that it ends must not leave us blind.
    const reopen = (): void => {
      if (!stop.signal.aborted) wanted.cancelReopen = clock.schedule(REOPEN_MS, () => this.#open(wanted));
    };
    runStream(hub, client, wanted, { signal: stop.signal, health, deliver }).then(
      reopen,
      (error: unknown) => {
        if (!stop.signal.aborted) health.disrupted(error instanceof Error ? error : new Error(String(error)));
        reopen();
      },
    );
    if (audit === undefined) return;
    auditStream(hub, client, wanted, {
      ...audit,
      clock,
      signal: stop.signal,
      healthy: () => wanted.healthy && !hub.index.isListing(wanted.view, wanted.scope),
      repair: () => {
        if (!stop.signal.aborted) this.#open(wanted);
      },
    });
  }

  /**
   * One kind that cannot be listed says nothing of its API server while others can: a right that is missing, a webhook that is down. That the
   * credentials are refused does: a watch that is open outlives them.
   */
  #healthOf(wanted: Wanted): StreamHealth {
    const { connection, namespace } = wanted.scope;
    const health = this.#options.health(connection);
    const allowed = (isAllowed: boolean): void => {
      if (connection !== MANAGEMENT)
        this.#options.allowed?.(connection, listedThings(wanted.view.type, namespace), isAllowed);
    };
    wanted.healthy = false;
    return {
      alive: () => {
        const recovered = !wanted.healthy;
        wanted.excused = false;
        wanted.isNotServed = false;
        wanted.healthy = true;
        wanted.heardAt = this.#options.clock.monotonic();
        if (!recovered) return;
        allowed(true);
        health.alive();
      },
      disrupted: (error) => {
        wanted.healthy = false;
        if (isKubeError(error, "forbidden")) allowed(false);
        wanted.isNotServed = isKubeError(error) && error.detail === "notServed";
        const isMissing = wanted.view.mayBeMissing === true && wanted.isNotServed;
        wanted.excused = isMissing || connection !== MANAGEMENT;
        // An API server that says so is well.
        if (isMissing) health.alive();
        else if (isKubeError(error, "unauthorized") || !this.#of(connection).some(({ healthy }) => healthy))
          health.disrupted(error);
      },
    };
  }
}
