import { existsSync } from 'node:fs';

/** Tools that are present only if installed for these tests. */
const INSTALLED = ['/usr/sbin/debootstrap', '/usr/bin/systemd-nspawn'];
const TOOLS = [...INSTALLED, '/usr/bin/nsenter'];

/** Missing prerequisites for test hosts. A network alone needs less, see `lacksSwitch`. */
const missing: readonly string[] = [
  ...(process.platform === 'linux' ? [] : ['Linux']),
  ...(process.getuid?.() === 0 ? [] : ['root']),
  ...TOOLS.filter((path) => !existsSync(path)),
];

/** Test hosts require root on Linux and Debian's container tools. */
export const canRunHosts = missing.length === 0;

/**
 * Prints the skip reason once, since skipped tests are easily mistaken for passes.
 * @throws {Error} in CI on a partly prepared host
 */
export function tellWhySkipped(): void {
  if (canRunHosts) return;
  const text = `tests/hosts starts no machines; missing here: ${missing.join(', ')}.`;
  const isPrepared = !missing.includes('root') && INSTALLED.some((path) => !missing.includes(path));
  if (process.env.CI && isPrepared) throw new Error(text);
  process.stdout.write(`\n  ${text}\n\n`);
}
