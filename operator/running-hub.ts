/** The value of `--hub`. Throws, with the mend, when it is no URL. */
export function hubUrl(hub: string): URL {
  const url = URL.parse(hub);
  if (url !== null && (url.username !== "" || url.password !== ""))
    throw new Error("--hub: has a user or password; remove them. A token goes into the file of --token-file");
  if (url !== null && ["http:", "https:"].includes(url.protocol)) return url;
  throw new Error(`--hub: "${hub}" is no URL; write http://${hub.replace(/^.*:\/\//, "")}`);
}

/** What the hub with this health address answers; as text for people, why it cannot be asked. */
export async function askHub(hub: string, path: string): Promise<Response | string> {
  const url = new URL(path, hubUrl(hub));
  try {
    return await fetch(url);
  } catch (error) {
    return whyNotAsked(url, error) ?? silentHub(hub);
  }
}

/** What to do when no hub answers. */
export function silentHub(hub: string): string {
  return `no hub answers at ${hub}; run \`kubectl -n capfn-system port-forward deployment/capfn-hub 9440\` and use --hub http://127.0.0.1:9440`;
}

/** Why `fetch` failed, with the fix; undefined when nobody answers. Never the error's own message, which may quote a token. */
export function whyNotAsked({ origin, hostname, protocol }: URL, error: unknown): string | undefined {
  const cause = error instanceof Error ? error.cause : undefined;
  if (!(cause instanceof Error))
    return `nothing was sent to ${origin}; check that the file of --token-file holds one line with the token`;
  const code = "code" in cause ? String(cause.code) : "";
  if (code === "ERR_TLS_CERT_ALTNAME_INVALID")
    return `${origin} shows a certificate that is not for ${hostname}; use a name that it has`;
  if (/^CERT_(?:HAS_EXPIRED|NOT_YET_VALID)$/.test(code))
    return `${origin} shows a certificate that is not valid now (${code}); renew it`;
  if (/SELF_SIGNED|^UNABLE_TO_|^CERT_|^INVALID_CA$/.test(code))
    return `${origin} shows a certificate that is not trusted (${code}); name the file of its authority in NODE_EXTRA_CA_CERTS`;
  if (/WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG/.test(code))
    return `${origin} does not speak TLS; write http://`;
  if (code.startsWith("ERR_SSL_"))
    return `${origin} refuses the TLS handshake (${code}); check its TLS settings`;
  if (code === "ENOTFOUND" || code === "EAI_AGAIN")
    return `the name ${hostname} cannot be resolved; correct --hub`;
  if (code === "UND_ERR_SOCKET" || code === "ECONNRESET")
    return `${origin} closed the connection; check that the hub runs${protocol === "http:" ? ", and write https:// if it serves TLS" : ""}`;
  return cause.message === "unexpected redirect"
    ? `${origin} redirects; give --hub the hub's own address`
    : undefined;
}
