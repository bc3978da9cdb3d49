import { pbkdf2Sync } from 'node:crypto';
import type { DeployedMonitor } from './deployed-monitors';

/**
 * Every user can read a monitor's file, and tokens of Uptime Kuma 1 have only 10 characters, so the
 * hash is slow. Stored monitors depend on these parameters.
 */
export function hashOfImportedToken(token: string): string {
  return `pbkdf2:${pbkdf2Sync(token, 'opsbro heartbeat', 1_000, 18, 'sha256').toString('base64url')}`;
}

/** The monitor that a former URL belongs to. If a file was copied, one job must not keep both up. */
export function findImported(
  monitors: readonly DeployedMonitor[],
  token: string,
): DeployedMonitor | 'ambiguous' | undefined {
  const hash = hashOfImportedToken(token);
  const found = monitors.filter(
    ({ definition }) => definition?.type === 'heartbeat' && definition.imported_token === hash,
  );
  const active = found.filter(({ definition }) => !definition?.paused);
  return active.length > 1 ? 'ambiguous' : (active[0] ?? found[0]);
}
