import { chmodSync, existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { must } from '../../hosts/support/run';

const PEERS = [
  'cfengine3',
  'puppet-agent',
  'ansible-core',
  'python3-apt',
  'libstdc++6',
  'libatomic1',
];

/**
 * Debian 12 with the compared tools, built once and then read-only.
 * @returns its directory
 */
export async function peerRoot(): Promise<string> {
  const cache = join(homedir(), '.cache', 'opsbro-hosts');
  const directory = join(cache, 'bookworm-peers');
  if (existsSync(directory)) return directory;
  mkdirSync(cache, { recursive: true });
  const draft = `${directory}.draft`;
  rmSync(draft, { recursive: true, force: true });
  const first = '--include=ca-certificates,procps';
  await must('debootstrap', '--variant=minbase', first, 'bookworm', draft);
  // Installing a package would otherwise start its service on this host.
  const policy = join(draft, 'usr/sbin/policy-rc.d');
  writeFileSync(policy, '#!/bin/sh\nexit 101\n');
  chmodSync(policy, 0o755);
  const install = ['apt-get', 'install', '-y', '--no-install-recommends', ...PEERS];
  await must('chroot', draft, 'env', 'DEBIAN_FRONTEND=noninteractive', ...install);
  await must('chroot', draft, 'apt-get', 'clean');
  renameSync(draft, directory);
  return directory;
}
