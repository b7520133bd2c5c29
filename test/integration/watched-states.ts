import { expect, onTestFinished } from "vitest";
import type { KubeClient } from "#platform/kube/client.ts";
import type { KubeObject, ResourceType } from "#platform/kube/resource.ts";

/** Every state of the objects in a namespace, from now until the test ends: reads may miss a state that passes. */
export async function watchedStates(
  client: KubeClient,
  type: ResourceType,
  namespace: string,
): Promise<readonly KubeObject[]> {
  const ending = new AbortController();
  onTestFinished(() => ending.abort());
  const states: KubeObject[] = [];
  let isSynced = false;
  void (async () => {
    for await (const event of client.watch(type, { namespace, signal: ending.signal })) {
      if (event.type === "synced") isSynced = true;
      if (event.type === "added" || event.type === "modified") states.push(event.object);
    }
  })().catch(() => undefined);
  await expect.poll(() => isSynced, { interval: 5 }).toBe(true);
  return states;
}
