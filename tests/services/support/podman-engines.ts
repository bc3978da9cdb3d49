import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sh, startHost } from '../../hosts/support/host';
import { openNetwork } from '../../hosts/support/network';
import {
  type DockerEngine,
  IMPORT_BUSYBOX,
  INSTALL_PODMAN,
  startDockerEngine,
} from '../../support/docker-engine';

const NETWORK_ID = 172;

/** Only what a nested engine needs. Logs and events keep their default, journald. */
const SET_UP = `systemctl disable --now podman.socket podman.service; rm -f /run/podman/podman.sock
printf '[containers]\\ndefault_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]\\n' >/etc/containers/containers.conf
printf '[storage]\\ndriver = "vfs"\\ngraphroot = "%s/data"\\nrunroot = "/run/containers/storage"\\n' "$PWD" >/etc/containers/storage.conf
${IMPORT_BUSYBOX}
${IMPORT_BUSYBOX.replace('docker import', 'podman import -q')}`;

/** Podman beside Docker, each with the image `busybox:test`. Podman has no socket yet. */
export const PODMAN_ENGINES = [
  ['Podman 5 on Debian 13', startBooted],
  ['Podman 4.3 on Debian 12', startUnpacked],
] as const;

async function startUnpacked(): Promise<DockerEngine> {
  const engine = await startDockerEngine();
  await engine.sh(`${IMPORT_BUSYBOX}\n${INSTALL_PODMAN}`);
  return engine;
}

async function startBooted(): Promise<DockerEngine> {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-podman-'));
  const network = await openNetwork(NETWORK_ID);
  const host = await startHost({
    network,
    name: 'podman',
    kind: 'podman',
    hasNode: false,
    devices: [directory],
  });
  const root = `/proc/${host.leader()}/root`;
  const socket = join(directory, 'docker.sock');
  symlinkSync(`${root}/run/docker.sock`, socket);
  // As a unit, a script and what it leaves running are within the host's cgroup.
  const asUnit = (script: string): Promise<string> =>
    sh(
      host,
      `cd ${directory}; script=$(mktemp); cat >$script <<'SCRIPT'\n${script}\nSCRIPT
      systemd-run -qdPG -p KillMode=process env -u INVOCATION_ID HOME=/root PODMAN_IGNORE_CGROUPSV1_WARNING=1 sh -e $script </dev/null`,
    );
  await asUnit(SET_UP);
  return {
    directory,
    socket,
    root,
    sh: asUnit,
    kill: host.powerOff,
    async [Symbol.asyncDispose]() {
      await host[Symbol.asyncDispose]();
      await network[Symbol.asyncDispose]();
      rmSync(directory, { recursive: true });
    },
  };
}
