import { createHash } from 'node:crypto';
import type { Host } from '@/agent/collectors/host';

const KINDS = ['rsa', 'dsa', 'ecdsa', 'ed25519'] as const;

type Kind = (typeof KINDS)[number];

export type HostKeys = Readonly<Record<`host_${Kind}_key_pub`, string | undefined>>;

export type KeyFingerprint = { readonly type: string; readonly fingerprint: string };

/** Reads the public host keys. */
export function readHostKeys(host: Host): HostKeys {
  const read = (kind: Kind) =>
    parsePublicKey(host.tryText(`/etc/ssh/ssh_host_${kind}_key.pub`) ?? '');
  return {
    host_rsa_key_pub: read('rsa'),
    host_dsa_key_pub: read('dsa'),
    host_ecdsa_key_pub: read('ecdsa'),
    host_ed25519_key_pub: read('ed25519'),
  };
}

/**
 * @param text such as `ssh-ed25519 AAAAC3Nz… root@host`
 * @returns the type and key; `undefined` for anything but a public key, notably a private key
 */
export function parsePublicKey(text: string): string | undefined {
  const [line = ''] = text.trimStart().split('\n', 1);
  const [, type, key] =
    /^((?:ssh|ecdsa|sk)-[\w@.-]+)[ \t]+([A-Za-z0-9+/]+={0,2})(?:\s|$)/.exec(line) ?? [];
  return type === undefined ? undefined : `${type} ${key}`;
}

/** Formatted as by `ssh-keygen -l` and the client's first-connection prompt. */
export function fingerprintOf(publicKey: string): KeyFingerprint {
  const [type = '', key = ''] = publicKey.split(' ');
  const digest = createHash('sha256').update(Buffer.from(key, 'base64')).digest('base64');
  return { type, fingerprint: `SHA256:${digest.replace(/=+$/, '')}` };
}
