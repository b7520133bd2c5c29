import { yamlOf } from "#cli/cluster-yaml/yaml.ts";
import { FIELD_MANAGER, storeKubeconfig, writePrivateFile, type Fate } from "#cli/identity/delivery.ts";
import { identityDocuments, tokenSecret, type IdentityWish } from "#cli/identity/documents.ts";
import { accountToken, directServer, identityKubeconfig } from "#cli/identity/kubeconfig.ts";
import { resourceTypeOf } from "#lab/control-plane/install-manifests.ts";
import { currentNamespace, managementClient, type ManagementChoice } from "#operator/management.ts";
import { mayDo } from "#platform/kube/access-review.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import type { ConnectionConfig } from "#platform/kube/connection-config.ts";
import { isKubeError } from "#platform/kube/errors.ts";
import { loadKubeconfig } from "#platform/kube/kubeconfig-file.ts";
import { parseKubeconfig } from "#platform/kube/kubeconfig.ts";
import type { NewObject } from "#platform/kube/resource.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import type { Terminal } from "#platform/terminal.ts";

export interface IdentityFlags extends ManagementChoice {
  readonly harvesterKubeconfig?: string;
  readonly server?: string;
  readonly targetNamespace?: string;
  readonly name: string;
  readonly ingredients: readonly string[];
  readonly cloudProvider?: boolean;
  readonly applyToManagement?: boolean;
  readonly namespace?: string;
  readonly secret?: string;
  readonly output?: string;
  readonly dryRun?: boolean;
}

/**
 * Makes an account on Harvester with the rights that capfn uses, and a kubeconfig of it. Once more changes nothing. No credential is printed unless
 * standard output was named for it.
 */
export async function identity(flags: IdentityFlags, terminal: Terminal): Promise<void> {
  const { name, targetNamespace, ingredients, cloudProvider = false } = flags;
  if (targetNamespace === undefined)
    throw new Error("--target-namespace is missing; name the namespace on Harvester for the VMs");
  const wish: IdentityWish = { name, targetNamespace, ingredients, cloudProvider };
  const documents = identityDocuments(wish);
  if (flags.dryRun === true) {
    terminal.print(yamlOf(documents).trimEnd());
    return;
  }
  const { harvesterKubeconfig: path, output, applyToManagement } = flags;
  if (path === undefined)
    throw new Error("--harvester-kubeconfig is missing; give that of an administrator of Harvester");
  if (output === undefined && applyToManagement !== true)
    throw new Error(
      "say where to write the kubeconfig: --apply-to-management or --output <file>; to see the objects first: --dry-run",
    );
  const admin = await loadKubeconfig("harvester", { clock: terminal.clock, path });
  const kubeconfig = await made(documents, { wish, admin, flags, terminal });
  if (applyToManagement === true) await store(kubeconfig, flags, terminal);
  if (output === "-") terminal.print(kubeconfig.trimEnd());
  else if (output !== undefined)
    terminal.say(`kubeconfig ${output}: ${await writePrivateFile(output, kubeconfig)}`);
}

interface Making {
  readonly wish: IdentityWish;
  readonly admin: ConnectionConfig;
  readonly flags: IdentityFlags;
  readonly terminal: Terminal;
}

/** The kubeconfig of the account, which has been tried. */
async function made(documents: readonly NewObject[], making: Making): Promise<string> {
  const { wish, admin, flags, terminal } = making;
  const { clock } = terminal;
  const server = flags.server ?? directServer(admin.server);
  if (server === undefined)
    throw new Error(
      `${admin.server} is a Rancher in front of Harvester, which does not know ServiceAccounts; give Harvester's own address with --server https://<address>:6443`,
    );
  const client = createKubeClient(admin, { clock, userAgent: "capfn-identity" });
  try {
    for (const document of documents) {
      const { kind, metadata } = document;
      const place = metadata.namespace === undefined ? "" : `${metadata.namespace}/`;
      terminal.say(`${kind} ${place}${metadata.name}: ${await applied(client, document)}`);
    }
    const { token, caPem } = await accountToken(client, tokenSecret(wish), clock);
    const kubeconfig = identityKubeconfig({
      server,
      user: wish.name,
      namespace: wish.targetNamespace,
      token,
      caPem: server === admin.server ? await authorityOf(admin, caPem) : caPem,
      way: server === admin.server ? admin : { proxy: admin.proxy },
    });
    await tryOut(kubeconfig, server, terminal);
    return kubeconfig;
  } finally {
    client.close();
  }
}

/** What certificate the server shows is known to whoever reaches it already. */
async function authorityOf(admin: ConnectionConfig, own: string): Promise<string> {
  return admin.caPem ?? (await admin.certificateAuthority?.()) ?? own;
}

async function applied(client: KubeClient, document: NewObject): Promise<Fate> {
  const type = resourceTypeOf(document);
  const before = await client.get(type, document.metadata);
  const after = await client.apply(type, document, { fieldManager: FIELD_MANAGER, force: true });
  if (before === undefined) return "created";
  return before.metadata.resourceVersion === after.metadata.resourceVersion ? "unchanged" : "changed";
}

/** Before anybody gets it: an address that serves people need not serve ServiceAccounts. */
async function tryOut(kubeconfig: string, server: string, { clock }: Terminal): Promise<void> {
  const client = createKubeClient(parseKubeconfig(kubeconfig, "harvester"), { clock });
  try {
    await mayDo(client, { group: "", resource: "namespaces", verb: "list" });
  } catch (error) {
    if (!isKubeError(error)) throw error;
    throw new Error(
      `the account is there, but ${server} rejects it (${error.reason}); give the address of Harvester's API server with --server https://<address>:6443`,
      { cause: error },
    );
  } finally {
    client.close();
  }
}

async function store(kubeconfig: string, flags: IdentityFlags, terminal: Terminal): Promise<void> {
  const { secret: name = "harvester-identity", kubeconfig: path, context } = flags;
  const choice = { kubeconfig: path, context };
  const namespace = flags.namespace ?? (await currentNamespace(choice, terminal));
  const management = await managementClient(choice, terminal);
  try {
    const fate = await storeKubeconfig(management, { namespace, name }, kubeconfig);
    terminal.say(`Secret ${namespace}/${name} on the management cluster: ${fate}`);
  } finally {
    management.close();
  }
}
