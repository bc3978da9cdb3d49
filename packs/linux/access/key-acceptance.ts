import { createPublicKey } from 'node:crypto';
import {
  fingerprintOf,
  isKeyLine,
  parseAuthorizedKey,
} from '@/agent/collectors/service/authorized-key';
import type { AccessSources } from './access-sources';
import { allOf, anyOf, certain, type Finding, not, type Unknown, unknown } from './finding';
import type { KeyLine } from './key-files';
import type { SshdSettings } from './sshd-settings';

/** The options of sshd(8) that leave a key its shell. */
const HARMLESS_OPTION =
  /^(?:restrict|(?:no-)?(?:(?:port|agent|x11)-forwarding|pty|user-rc|touch-required)|environment="\w+=[^"\\]*"|permitopen="[\w.-]+:(?:[1-9]\d{0,3}|[1-5]\d{4}|\*)")$/;
const CURVES: Readonly<Record<string, string>> = {
  nistp256: 'P-256',
  nistp384: 'P-384',
  nistp521: 'P-521',
};
const RSA_BITS = { min: 1_024, max: 16_384 };

/** The first option that may limit logins with this key. */
export function limitingOption({ options }: KeyLine): string | undefined {
  return options.find((option) => !HARMLESS_OPTION.test(option))?.replace(/=.*/s, '');
}

/** Whether sshd accepts a key, if it reads the key's file. */
export class KeyAcceptance {
  readonly #sources: AccessSources;
  readonly #revoked = new Map<string, ReadonlySet<string> | Unknown>();

  constructor(sources: AccessSources) {
    this.#sources = sources;
  }

  of(key: KeyLine, sshd: SshdSettings): Finding {
    const option = limitingOption(key);
    // Certificates that it signs have other types and fingerprints.
    if (key.options.includes('cert-authority')) return unknown(key.source, 'cert-authority is set');
    return allOf([
      isAcceptedType(key, sshd),
      not(this.#isRevoked(key, sshd)),
      option === undefined ? 'yes' : unknown(key.source, `the option ${option} is not evaluated`),
    ]);
  }

  #isRevoked({ blob }: KeyLine, sshd: SshdSettings): Finding {
    const paths = sshd.valuesOf('revokedkeys');
    if ('cause' in paths) return paths;
    return anyOf(
      paths
        .filter((path) => path.toLowerCase() !== 'none')
        .map((path) => {
          const list = this.#revoked.get(path) ?? revokedKeys(this.#sources, path);
          this.#revoked.set(path, list);
          return 'cause' in list ? list : certain(list.has(fingerprintOf(blob)));
        }),
    );
  }
}

/** sshd refuses every key if it cannot parse this file. */
function revokedKeys({ host, files }: AccessSources, path: string): ReadonlySet<string> | Unknown {
  const text = files.text(path);
  if (host.tryText(path) === undefined) return unknown(path, 'RevokedKeys cannot be read');
  if (text.startsWith('SSHKRL')) return unknown(path, 'a key revocation list is not evaluated');
  const fingerprints = new Set<string>();
  for (const [at, line] of text.split('\n').entries()) {
    if (!isKeyLine(line) && !line.startsWith('\r')) continue;
    const key = parseAuthorizedKey(line);
    if (key === undefined || key.options.length > 0 || sizeOf(key) === undefined)
      return unknown(`${path}:${at + 1}`, 'not a known key format');
    fingerprints.add(fingerprintOf(key.blob));
  }
  return fingerprints;
}

function isAcceptedType(key: KeyLine, sshd: SshdSettings): Finding {
  const { type, source } = key;
  const values = sshd.valuesOf('pubkeyacceptedalgorithms');
  if ('cause' in values) return values;
  const accepted = values.join().split(',');
  const other = unknown(source, `this ${type} key is not evaluated`);
  if (type === 'ssh-dss') return accepted.includes(type) ? other : 'no';
  const bits = sizeOf(key);
  if (bits === undefined || values.length === 0) return other;
  if (type.startsWith('sk-'))
    return sshd.is('pubkeyauthoptions', /^(?:none)?$/) === 'yes'
      ? certain(accepted.includes(type))
      : other;
  if (type !== 'ssh-rsa') return certain(accepted.includes(type));
  return isAcceptedRsa(bits, accepted, { sshd, other });
}

function isAcceptedRsa(
  bits: number,
  accepted: readonly string[],
  { sshd, other }: { readonly sshd: SshdSettings; readonly other: Unknown },
): Finding {
  // A client tries one signature type, and before OpenSSH 9.6 does not learn which are accepted.
  const partly = accepted.some((name) => /^(?:ssh-rsa|rsa-sha2-\d+)$/.test(name)) ? other : 'no';
  return allOf([
    ['rsa-sha2-256', 'rsa-sha2-512'].every((name) => accepted.includes(name)) ? 'yes' : partly,
    // Clients choose a signature from the global list, which sshd announces before it knows the user.
    sshd.isInMatch('pubkeyacceptedalgorithms')
      ? sshd.doubt('pubkeyacceptedalgorithms', 'clients may not offer an RSA key')
      : 'yes',
    certain(bits >= RSA_BITS.min && bits <= RSA_BITS.max),
    ...['requiredrsasize', 'rsaminsize'].map((keyword) => {
      const minimum = sshd.valuesOf(keyword);
      return 'cause' in minimum ? minimum : certain(bits >= Number(minimum[0] ?? 0));
    }),
  ]);
}

/** A key's size in bits; `undefined` unless it is a valid key of a known type. See RFC 4253, 6.6. */
function sizeOf({ type, blob }: Pick<KeyLine, 'type' | 'blob'>): number | undefined {
  const [name, ...fields] = fieldsOf(blob);
  if (name?.toString() !== type) return undefined;
  // A security key ends with the name of its application.
  const [first, second, ...rest] = type.startsWith('sk-') ? fields.slice(0, -1) : fields;
  if (first === undefined || rest.length > 0) return undefined;
  if (/^(?:ssh-ed25519|sk-ssh-ed25519@openssh\.com)$/.test(type))
    return first.length === 32 && second === undefined ? 256 : undefined;
  if (second === undefined) return undefined;
  if (type === 'ssh-rsa') return BigInt(`0x0${second.toString('hex')}`).toString(2).length;
  const isEcdsa = [`ecdsa-sha2-${first}`, `sk-ecdsa-sha2-${first}@openssh.com`].includes(type);
  return isEcdsa && isOnCurve(CURVES[first.toString()], second) ? second.length * 4 : undefined;
}

function fieldsOf(blob: string): Buffer[] {
  const bytes = Buffer.from(blob, 'base64');
  if (bytes.toString('base64') !== blob) return [];
  const fields: Buffer[] = [];
  for (let at = 0; at < bytes.length;) {
    const end = at + 4 > bytes.length ? Number.POSITIVE_INFINITY : at + 4 + bytes.readUInt32BE(at);
    if (end > bytes.length) return [];
    fields.push(bytes.subarray(at + 4, end));
    at = end;
  }
  return fields;
}

function isOnCurve(crv: string | undefined, point: Buffer): boolean {
  const middle = (point.length + 1) / 2;
  const [x = '', y = ''] = [point.subarray(1, middle), point.subarray(middle)].map((part) =>
    part.toString('base64url'),
  );
  try {
    createPublicKey({ format: 'jwk', key: { kty: 'EC', crv: crv ?? '', x, y } });
    return point[0] === 4;
  } catch {
    return false;
  }
}
