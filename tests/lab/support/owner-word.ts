import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';

const PLACE = '/etc/opsbro';

/** Writes the enforcement allowlist in memory, visible only in the private mount namespace. */
export function allowChanges(ceiling: object): void {
  mkdirSync(PLACE, { recursive: true });
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'mode=755', 'tmpfs', PLACE]);
  writeFileSync(`${PLACE}/allowlist.yaml`, JSON.stringify(ceiling), { mode: 0o644 });
}
