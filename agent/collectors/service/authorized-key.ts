import { createHash } from 'node:crypto';
import { posix } from 'node:path';

export interface AuthorizedKey {
  /** The Base64 key, which includes its type. */
  readonly blob: string;
  readonly type: string;
  /** Such as `from="10.0.0.1"`, with their names in lower case. */
  readonly options: readonly string[];
  readonly comment: string;
  /** Equal for lines that grant the same access. Comments do not count. */
  readonly grant: string;
}

export const DEFAULT_KEY_FILES: readonly string[] = [
  '.ssh/authorized_keys',
  '.ssh/authorized_keys2',
];

const LINE =
  /^(?:((?:"(?:\\"|\\(?!")|[^"\\])*"|[^\s"])+)[ \t]+)??((?:ssh|ecdsa|sk|rsa|webauthn)-[\w@.-]+)[ \t]+([A-Za-z0-9+/]{32,}={0,3})(?:[ \t](.*)|$)/s;
const OPTION = /(?:"(?:\\"|[^"])*"|[^,])+/g;
/** Options that never undo another one, so their order is irrelevant. */
const UNORDERED = /^(?:no-|restrict$|cert-authority$)|=/;

/** Whether sshd tries to read a key from this line. */
export function isKeyLine(line: string): boolean {
  return /^\s*[^\s#]/.test(line);
}

/** Parses a line of authorized_keys. Keys inside options or comments are not matched. */
export function parseAuthorizedKey(line: string): AuthorizedKey | undefined {
  const [, written = '', type = '', blob, comment = ''] = LINE.exec(asSshdReads(line)) ?? [];
  if (blob === undefined || !isKeyLine(line)) return undefined;
  const options = [...written.matchAll(OPTION)].map(([option]) =>
    option.replace(/^[^=]+/, (name) => name.toLowerCase()),
  );
  if (options.every((option) => UNORDERED.test(option))) {
    options.sort((left, right) => nameOf(left).localeCompare(nameOf(right)));
  }
  return {
    blob,
    type,
    options,
    comment: comment.trim(),
    grant: `${options.join()} ${type.replace(/^rsa-sha2-(?:256|512)$/, 'ssh-rsa')} ${blob}`,
  };
}

/** sshd stops at a NUL, ends a key at a carriage return, and skips other white space inside it. */
function asSshdReads(line: string): string {
  return line.replace(/^[ \t]+|\0.*|[\v\f]|\r$/gs, '').replace(/(\sAAAA\S+)\r/, '$1 ');
}

/** The length-prefixed fields of an RSA key: its type, exponent and modulus. */
function rsaFieldsOf(blob: string): Buffer[] | undefined {
  const fields: Buffer[] = [];
  for (let rest = Buffer.from(blob, 'base64'); rest.length >= 4 && fields.length < 4;) {
    const end = 4 + rest.readUInt32BE();
    fields.push(rest.subarray(4, end));
    rest = rest.subarray(end);
  }
  return fields.length === 3 && /^(?:ssh-rsa|rsa-sha2-\d+)$/.test(String(fields[0]))
    ? fields
    : undefined;
}

/** `undefined` for other key types. */
export function rsaBitsOf(blob: string): number | undefined {
  const modulus = rsaFieldsOf(blob)?.[2];
  return modulus && BigInt(`0x0${modulus.toString('hex')}`).toString(2).length;
}

/** sshd accepts one RSA key in several encodings, such as with leading zeros. */
function canonicalKey(blob: string): Buffer {
  const [, ...numbers] = rsaFieldsOf(blob) ?? [];
  if (numbers.length === 0) return Buffer.from(blob, 'base64');
  const minimal = numbers.map((each) =>
    each
      .toString('hex')
      .replace(/^(?:00)+/, '')
      .replace(/^[89a-f]/, '00$&'),
  );
  const fields = [Buffer.from('ssh-rsa').toString('hex'), ...minimal];
  return Buffer.from(
    fields.map((hex) => (hex.length / 2).toString(16).padStart(8, '0') + hex).join(''),
    'hex',
  );
}

/** As `ssh-keygen -l` prints it. */
export function fingerprintOf(blob: string): string {
  const digest = createHash('sha256').update(canonicalKey(blob)).digest('base64');
  return `SHA256:${digest.replace(/=$/, '')}`;
}

function nameOf(option: string): string {
  return option.replace(/=.*/, '');
}

/** Resolves a value of AuthorizedKeysFile for an account. */
export function expandKeyPath(
  pattern: string,
  { name, uid, home }: { readonly name: string; readonly uid: number; readonly home: string },
): string {
  const tokens: Record<string, string> = {
    '%h': home,
    '~': home,
    '%u': name,
    '%U': String(uid),
    '%%': '%',
  };
  return posix.resolve(
    '/',
    home,
    pattern.replace(/%.|^~/g, (token) => tokens[token] ?? token),
  );
}
