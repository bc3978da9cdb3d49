import { readFileSync } from 'node:fs';
import { endianness } from 'node:os';
import { isWindows } from '@/common/node/is-windows';
import type { SocketAddress } from './socket-address';

/** A socket of this machine. */
export interface SocketRow {
  readonly local: SocketAddress;
  readonly remote: SocketAddress;
  /** A socket is `established` only while a process owns it. */
  readonly state: 'established' | 'listening' | 'other';
  /** The owner; also 0 for an orphaned socket. */
  readonly uid: number;
}

const STATES: Readonly<Record<string, SocketRow['state']>> = {
  '01': 'established',
  '0A': 'listening',
};

/**
 * This host's IPv4 and IPv6 sockets, or `undefined` if unavailable. Source: `/proc/net/tcp` and
 * related files; see proc_pid_net(5).
 */
export function readSockets(protocol: 'udp' | 'tcp'): readonly SocketRow[] | undefined {
  // Any Windows user can create C:\proc.
  if (isWindows) return undefined;
  const texts = [`/proc/net/${protocol}`, `/proc/net/${protocol}6`].flatMap(textOf);
  return texts.length === 0 ? undefined : texts.flatMap(socketsIn);
}

function textOf(path: string): readonly string[] {
  try {
    return [readFileSync(path, 'latin1')];
  } catch {
    return [];
  }
}

/** @param text the kernel's table, including its header line */
export function socketsIn(text: string): readonly SocketRow[] {
  const [, ...lines] = text.trimEnd().split('\n');
  return lines.map((line) => {
    const [, local = '', remote = '', state = '', , , , uid] = line.trim().split(/\s+/);
    const stateName = STATES[state] ?? 'other';
    return {
      local: addressIn(local),
      remote: addressIn(remote),
      state: stateName,
      uid: Number(uid),
    };
  });
}

/** `0100007F:1A70` is 127.0.0.1:6768 on a little-endian host. */
function addressIn(name: string): SocketAddress {
  const [words = '', port = ''] = name.split(':');
  const bytes = Buffer.from(words, 'hex');
  if (endianness() === 'LE') bytes.swap32();
  return { host: hostOf(bytes), port: Number.parseInt(port, 16) };
}

/** IPv6 addresses stay raw hexadecimal, except `::`, `::1` and IPv4-mapped ones. */
function hostOf(bytes: Buffer): string {
  const hex = bytes.toString('hex');
  const isMapped = hex.startsWith('00000000000000000000ffff');
  if (bytes.length === 4 || isMapped) return bytes.subarray(-4).join('.');
  return { ['0'.repeat(32)]: '::', [`${'0'.repeat(31)}1`]: '::1' }[hex] ?? hex;
}
