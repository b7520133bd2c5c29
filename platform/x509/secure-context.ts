import { createSecureContext, type SecureContext, type SecureContextOptions } from "node:tls";

/** What messages call the two, e.g. the paths of their files. */
export interface PairNames {
  readonly certificate: string;
  readonly key: string;
}

/**
 * As `createSecureContext`, whose errors name neither the part that is wrong nor a fix.
 *
 * @throws Error that names both, and quotes nothing of them.
 */
export function secureContextOf(options: SecureContextOptions, names: PairNames): SecureContext {
  try {
    return createSecureContext(options);
  } catch (cause) {
    const problem = pairProblem(options, names);
    throw problem === undefined ? cause : new Error(problem, { cause });
  }
}

/** What keeps a certificate and its key from being used, with the fix; undefined when nothing does. */
export function pairProblem({ cert, key }: SecureContextOptions, names: PairNames): string | undefined {
  if (isTaken({ cert, key })) return undefined;
  if (!isTaken({ cert })) return `${names.certificate} is no whole certificate in PEM; copy it again`;
  if (!isTaken({ key }))
    return `${names.key} is no whole private key in PEM, or has a passphrase; copy it again, without one`;
  return `${names.key} does not belong to ${names.certificate}; give both of the same pair`;
}

function isTaken(options: SecureContextOptions): boolean {
  try {
    createSecureContext(options);
    return true;
  } catch {
    return false;
  }
}
