import { readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { hostCgroup } from '../hosts/support/host-cgroup';
import { type Ran, run } from '../hosts/support/run';
import { hasPrograms, startService } from '../services/support/service-program';

/** Where .ci/run has unpacked Debian's packages, so that no engine is enabled on this machine. */
const ROOT = process.env.OPSBRO_TEST_DOCKER ?? join(homedir(), '.cache/opsbro-docker');
const PODMAN = process.env.OPSBRO_TEST_PODMAN ?? join(homedir(), '.cache/opsbro-podman');
export const COMPOSE =
  process.env.OPSBRO_TEST_COMPOSE ?? join(homedir(), '.cache/opsbro-compose/bin/docker-compose');

/** Imports the image `busybox:test`. Works in an engine's shell and on a `docker` test host. */
export const IMPORT_BUSYBOX = `image=$(mktemp -d); mkdir "$image/bin" "$image/tmp"
cp "$(command -v busybox)" "$image/bin"
for name in $(busybox --list); do [ "$name" = busybox ] || ln -s busybox "$image/bin/$name"; done
tar -C "$image" -c . | docker import --change 'ENV PATH=/bin' - busybox:test; rm -r "$image"`;

export const STOP_DOCKER = `pid=$(cat /run/docker.pid); kill "$pid"
while [ -e "/proc/$pid" ]; do sleep 0.1; done`;

export const START_DOCKER = `setsid dockerd --config-file daemon.json >>dockerd.log 2>&1 </dev/null &
until docker version >/dev/null 2>&1; do sleep 0.2; done`;

/** A script that serves Podman's API on a socket. */
export function servePodman(socket: string): string {
  return `mkdir -p "$(dirname ${socket})"
setsid podman system service -t 0 unix://${socket} >>podman.log 2>&1 </dev/null &
echo $! >podman.pid; until [ -S ${socket} ]; do sleep 0.1; done`;
}

/** Installs `podman` and `podman-compose` in an engine's mount namespace. No socket is started. */
export const INSTALL_PODMAN = `mkdir -p /opt/etc/containers /run/podman podman
cat >/opt/etc/containers/containers.conf <<END
[containers]
default_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]
log_driver = "k8s-file"
[network]
network_backend = "cni"
network_config_dir = "$PWD/podman/networks"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
lock_type = "file"
END
cat >/opt/etc/containers/storage.conf <<END
[storage]
driver = "vfs"
graphroot = "$PWD/podman/data"
runroot = "/run/containers/storage"
END
echo '{"default":[{"type":"insecureAcceptAnything"}]}' >/opt/etc/containers/policy.json
mount -t overlay -o 'lowerdir=${PODMAN}/usr:${ROOT}/usr:/usr' overlay /usr
mount -t overlay -o lowerdir=/opt/etc:/etc overlay /etc
mount -t tmpfs tmpfs /var/lib
${IMPORT_BUSYBOX.replace('docker import', 'podman import -q')}`;

/** Debian's engine in its own mount, PID, network, UTS and cgroup namespaces. It pulls nothing. */
export interface DockerEngine extends AsyncDisposable {
  /** A temporary directory, with the same path inside and outside. */
  readonly directory: string;
  /** The API socket for clients outside. Inside, it is also `/run/docker.sock`. */
  readonly socket: string;
  /** The file system of the engine's namespaces, as seen from outside. */
  readonly root: string;
  /**
   * Runs a shell script in the engine's namespaces and directory, where `docker`, `docker compose`
   * and published ports work.
   * @returns its output
   * @throws {Error} if a command fails
   */
  sh(script: string): Promise<string>;
  /** Kills the engine and its containers. */
  kill(): Promise<void>;
}

export function canRunDocker(): boolean {
  return process.getuid?.() === 0 && hasPrograms(join(ROOT, 'usr/sbin/dockerd'), COMPOSE);
}

export function canRunPodman(): boolean {
  return canRunDocker() && hasPrograms(join(PODMAN, 'usr/bin/podman'));
}

/** Process 1 of the namespaces. It outlives dockerd, so that a test can restart the engine. */
const INIT = `cgroups=$(grep -E '^\\S+ /sys/fs/cgroup\\S* (tmpfs|cgroup2?) ' /proc/mounts)
mount -t sysfs sysfs /sys
echo "$cgroups" | while read -r source path type options rest; do
  mkdir -p "$path"; mount -t "$type" -o "$options" "$source" "$path"
done
mount -t tmpfs tmpfs /run; mount -t tmpfs tmpfs /opt; mount --make-rshared /
ip link set lo up
dockerd --config-file daemon.json &
exec tini-static -- sleep infinity`;

export async function startDockerEngine(): Promise<DockerEngine> {
  let directory = '';
  const cgroup = () => hostCgroup(basename(directory), { hasControllers: true });
  const shell = (script: string) => inside(directory, script);
  const service = await startService({
    user: 'root',
    prepare(path, asRoot) {
      directory = path;
      writeFileSync(join(path, 'daemon.json'), JSON.stringify(daemonSettings(path)));
      asRoot('mkdir', '-p', '.docker/cli-plugins');
      asRoot('ln', '-s', COMPOSE, '.docker/cli-plugins/docker-compose');
    },
    environment: () => ({ PATH: SEARCH_PATH }),
    command: () => [
      'sh',
      ...['-ec', `${cgroup().enter}\necho $$ >unshare.pid\nexec unshare "$@"`, 'sh'],
      ...['--pid', '--net', '--mount', '--uts', '--cgroup', '--mount-proc', '--kill-child'],
      ...['sh', '-ec', INIT],
    ],
    isReady: () =>
      shell('docker info').then(
        ({ code }) => code === 0,
        () => false,
      ),
  });
  return {
    directory,
    socket: join(directory, 'docker.sock'),
    root: `/proc/${initOf(directory)}/root`,
    async sh(script) {
      const { code, output } = await shell(script);
      if (code !== 0) throw new Error(`Exit code ${code} of ${script}:\n${output}`);
      return output.trim();
    },
    kill: service.kill,
    async [Symbol.asyncDispose]() {
      await service.kill();
      // The kernel ends the other processes of the namespace a moment after the first.
      for (let attempt = 0; attempt < 50 && (await cgroup().remove()).code !== 0; attempt++)
        await delay(100);
      await service[Symbol.asyncDispose]();
    },
  };
}

const SEARCH_PATH = [
  ...['usr/bin', 'usr/sbin', 'bin'].map((folder) => join(ROOT, folder)),
  ...[dirname(process.execPath), '/usr/sbin', '/usr/bin', '/sbin', '/bin'],
].join(':');

function daemonSettings(directory: string) {
  return {
    'data-root': join(directory, 'data'),
    'deprecated-key-path': join(directory, 'key.json'),
    hosts: ['unix:///run/docker.sock', `unix://${join(directory, 'docker.sock')}`],
  };
}

function initOf(directory: string): string {
  const pid = readFileSync(join(directory, 'unshare.pid'), 'utf8').trim();
  return readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim();
}

/** The client names this engine's socket, so it cannot reach another even before /run is mounted. */
async function inside(directory: string, script: string): Promise<Ran> {
  const init = initOf(directory);
  const environment = [
    ...[`PATH=${SEARCH_PATH}`, `HOME=${directory}`],
    `DOCKER_HOST=unix://${join(directory, 'docker.sock')}`,
  ];
  const words = ['-t', init, '-m', '-p', '-n', '-u', '-C', '--wd', 'env', '-i', ...environment];
  return run('nsenter', [...words, 'sh', '-ec', script]);
}
