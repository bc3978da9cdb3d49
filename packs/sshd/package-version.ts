import { readDpkgStatus, STATUS_FILE } from '@/agent/collectors/debian/dpkg-status';
import type { Host } from '@/agent/collectors/host';
import { perHost } from '../linux/per-host';

const PACKAGE = 'openssh-server';

const memory = perHost<{ modifiedMs?: number | undefined; version?: string | undefined }>(
  () => ({}),
);

/** Uses dpkg, because each connection to the server would be logged. */
export async function packageVersion(host: Host): Promise<string | undefined> {
  const modifiedMs = host.modifiedMs(STATUS_FILE);
  const known = memory(host);
  if (modifiedMs === undefined || modifiedMs === known.modifiedMs) return known.version;
  known.version = undefined;
  const packages = await readDpkgStatus(host.stream(STATUS_FILE), (name) => name === PACKAGE);
  known.version = packages.findLast(({ name }) => name === PACKAGE)?.version || undefined;
  known.modifiedMs = modifiedMs;
  return known.version;
}
