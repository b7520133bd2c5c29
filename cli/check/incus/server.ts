import { judgeOf, type Finding } from "#cli/check/finding.ts";
import { imageFindings } from "#cli/check/incus/images.ts";
import { leftoverFindings, trustFinding } from "#cli/check/incus/leftovers.ts";
import { projectFindings } from "#cli/check/incus/project.ts";
import type { Ask, IncusQuestion } from "#cli/check/incus/question.ts";
import { IncusError } from "#platform/incus/errors.ts";
import { IncusExchange } from "#platform/incus/exchange.ts";
import type { IncusServer } from "#platform/incus/identity-secret.ts";
import { createInstancesClient } from "#platform/incus/instances-client.ts";
import { isKubeError, type KubeError } from "#platform/kube/errors.ts";
import type { Terminal } from "#platform/terminal.ts";
import { factsOf, readCertificate, validityAt } from "#platform/x509/certificate.ts";

const { ok, warning, failed } = judgeOf("incus");

/** Whether the server answers, takes the identity, lets machines be as they are to be, and what is left over on it. Only reads. */
export async function incusFindings(question: IncusQuestion, terminal: Terminal): Promise<Finding[]> {
  const { server } = question;
  const { clock, random } = terminal;
  const client = createInstancesClient(server, { clock, random });
  const exchange = new IncusExchange(server);
  const ask: Ask = async (path, query) => (await exchange.ask({ method: "GET", path, query })).metadata;
  const what = `server ${server.url}`;
  try {
    await client.greet();
    const facts = await client.instances({ signal: exchange.closed }).server();
    return [
      ok(what, facts.isIncus ? "Incus" : "LXD"),
      ...certificateFindings(server, clock.now()),
      ...(await projectFindings(ask, question, facts)),
      ...(await imageFindings(ask, question, facts)),
      ...(question.withLeftovers
        ? [...(await leftoverFindings(client, question)), await trustFinding(ask, question)]
        : []),
    ];
  } catch (error) {
    if (!isKubeError(error)) throw error;
    return [failed(what, ...whyNot(error, server))];
  } finally {
    client.close();
    exchange.close();
  }
}

function whyNot(error: KubeError, { connection, project }: IncusServer): [string, string[]] {
  const [, namespace = "", name = ""] = connection.split("/");
  if (error.reason === "unauthorized")
    return [
      "it does not trust the client certificate; on the server:",
      [
        `kubectl -n ${namespace} get secret ${name} -o jsonpath='{.data.client-crt}' | base64 -d > capfn.crt`,
        `lxc config trust add capfn.crt --restricted --projects ${project}   # or: incus config trust add-certificate`,
      ],
    ];
  if (error.cause instanceof IncusError && error.cause.reason === "unpinned")
    return [
      `it shows another certificate than the one in key server-crt of Secret ${namespace}/${name}; find out why, then store it there`,
      [],
    ];
  return [
    `it does not answer (${error.reason}); check key server of Secret ${namespace}/${name}, and the way there`,
    [],
  ];
}

function certificateFindings({ certPem }: IncusServer, now: number): Finding[] {
  const certificate = readCertificate(certPem);
  if (certificate === undefined) return [];
  const facts = factsOf(certificate);
  const until = `until ${facts.notAfter.slice(0, 10)}`;
  return [
    validityAt(facts, new Date(now)) === "valid"
      ? ok("client certificate", until)
      : warning(
          "client certificate",
          `${until}; replace it, or let capfn do it: annotate the Secret with capfn.dev/incus-identity=rotate`,
        ),
  ];
}
