const REFERENCE = /\$\{([\w-]+)\}/g;

export type ProbeSecrets = Readonly<Record<string, string>>;

/** The fields that may refer to a secret as `${NAME}`. */
interface SecretFields {
  readonly type: string;
  readonly headers?: readonly string[];
  readonly body?: string;
  readonly password?: string;
  readonly bearer?: string;
  readonly proxy_password?: string;
}

export function isSecretReference(text: string): boolean {
  return /^\$\{[\w-]+\}$/.test(text);
}

export function secretsIn(text: string): string[] {
  return [...new Set([...text.matchAll(REFERENCE)].map(([, name = '']) => name))];
}

export function secretNamesOf({
  headers = [],
  body,
  password,
  bearer,
  proxy_password,
}: SecretFields): string[] {
  return secretsIn([password, bearer, ...headers, body, proxy_password].join('\n'));
}

export function replaceReferences(
  text: string,
  replace: (name: string, offset: number) => string,
): string {
  return text.replace(REFERENCE, (_, name: string, offset: number) => replace(name, offset));
}

/** @throws {Error} if a secret is missing */
export function expandSecrets(text: string, secrets: ProbeSecrets): string {
  return replaceReferences(text, (name) => {
    if (!Object.hasOwn(secrets, name)) throw new Error(`the secret ${name} is not set`);
    return secrets[name] ?? '';
  });
}

/** Splits `Name: value`. The name is returned in lower case. */
export function splitHeader(line: string): { name: string; value: string } | undefined {
  const [, name, value = ''] = /^([\w.-]+):[ \t]*(.*)$/.exec(line) ?? [];
  return name === undefined ? undefined : { name: name.toLowerCase(), value };
}

/** Whether a header line holds a credential as plain text. */
export function isPlainCredential(line: string): boolean {
  const name = splitHeader(line)?.name ?? '';
  return (
    /authorization$|api[-_]?key$|token$|secret$|password$/.test(name) &&
    secretsIn(line).length === 0
  );
}

const CREDENTIAL_NAME =
  /auth|bypass|cert|cookie|cred|[cx]srf|hmac|jwt|key|login|otp|pass|pwd|secret|sess|sig|ticket|token|access|x-user/;

/** Whether a header line has a secret, or a name or value that looks like a credential. */
export function mayHoldCredential(line: string): boolean {
  const { name = '', value = '' } = splitHeader(line) ?? {};
  if (secretsIn(line).length > 0 || CREDENTIAL_NAME.test(name)) return true;
  if (/^(?:accept|content-|user-agent$|host$)/.test(name)) return false;
  return /^(?:basic|bearer|token) |^(?=.*\d)[\w+/=.-]{16,}$/i.test(value);
}
