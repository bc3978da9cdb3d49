import { createHash } from 'node:crypto';
import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { fact, gauge } from '@/agent/collectors/shape';

/** A fixed list of world-readable files, because hashes of secret files would help guessing. */
const FILES = [
  '/etc/passwd',
  '/etc/group',
  '/etc/hosts',
  '/etc/hostname',
  '/etc/resolv.conf',
  '/etc/nsswitch.conf',
  '/etc/fstab',
  '/etc/crontab',
  '/etc/login.defs',
  '/etc/sysctl.conf',
  '/etc/ssh/sshd_config',
  '/etc/ssh/ssh_config',
  '/etc/apt/sources.list',
  '/etc/apk/repositories',
];
const FOLDERS = [
  '/etc/apt/sources.list.d',
  '/etc/cron.d',
  '/etc/modules-load.d',
  '/etc/ssh/sshd_config.d',
  '/etc/sysctl.d',
  '/etc/yum.repos.d',
];

const FILES_MAX = 300;
const SIZE_BYTES_MAX = 262_144;

/** Lets files be compared across hosts and time without exposing their content. */
export default defineCollector({
  name: 'configuration_files',
  summary: 'Hashes of world-readable system configuration files.',
  intervalMs: 60_000,
  shape: {
    count: gauge('count', 'Files that were read.'),
    files: fact<string[]>('SHA-256 of each file.'),
  },
  async collect({ host }) {
    const inFolders = FOLDERS.flatMap((folder) =>
      host
        .list(folder)
        .toSorted()
        .map((name) => `${folder}/${name}`),
    );
    const files = [...FILES, ...inFolders].slice(0, FILES_MAX).flatMap((path) => {
      const text = textOf(host, path);
      if (text === undefined) return [];
      return [`${path} ${createHash('sha256').update(text).digest('hex')}`];
    });
    if (files.length === 0)
      return notEligible('no standard configuration file in /etc is readable');
    return { kind: 'data', data: { count: files.length, files } };
  },
});

/** @returns `undefined` if the path is missing, not a file, unreadable or too large */
function textOf(host: Host, path: string): string | undefined {
  const isSmall = (host.sizeBytes(path) ?? Infinity) <= SIZE_BYTES_MAX;
  return isSmall ? host.tryText(path) : undefined;
}
