import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { COMPOSE } from '../../support/docker-engine';

/** systemd-nspawn mounts these read-only. The host has its own cgroup and network namespaces. */
const UNLOCK = `[Service]
ExecStartPre=/bin/sh -ec 'mountpoint -q /proc/sys/net || mount --bind /proc/sys/net /proc/sys/net'
ExecStartPre=/bin/sh -ec 'for path in /proc/sys/net $$(findmnt -rno TARGET -t cgroup,cgroup2); do mount -o remount,bind,rw $$path; done'
`;

/**
 * Lets the engine of a `docker` root run containers, and adds Compose.
 * @param directory holds the engine's data, because overlay2 cannot run on the root's overlay
 * @returns flags for systemd-nspawn
 */
export function prepareDockerHost(root: string, directory: string): string[] {
  const plugins = join(root, 'usr/local/lib/docker/cli-plugins');
  const dropIns = join(root, 'etc/systemd/system/docker.service.d');
  const data = join(directory, 'docker');
  for (const path of [plugins, dropIns, data]) mkdirSync(path, { recursive: true });
  copyFileSync(COMPOSE, join(plugins, 'docker-compose'));
  writeFileSync(join(dropIns, 'test-host.conf'), UNLOCK);
  return [`--bind=${data}:/var/lib/docker`, '--system-call-filter=add_key keyctl bpf'];
}
