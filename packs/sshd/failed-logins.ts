import type { Host } from '@/agent/collectors/host';

const FILE = '/var/log/btmp';

/** Record size by architecture; see utmp(5). Other architectures report nothing. */
const RECORD_BYTES: Readonly<Record<string, number>> = { x86_64: 384, aarch64: 400 };

/**
 * Failed logins since the last rotation. Records have a fixed size, so the file size gives the
 * count without reading the attempted user names.
 */
export function failedLogins(host: Host): number | undefined {
  const recordBytes = RECORD_BYTES[host.arch];
  const sizeBytes = host.sizeBytes(FILE);
  if (recordBytes === undefined || sizeBytes === undefined) return undefined;
  return Math.floor(sizeBytes / recordBytes);
}
