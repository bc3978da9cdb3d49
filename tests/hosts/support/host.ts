import { type ChildProcess, spawn } from 'node:child_process';
import {
  copyFileSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { debianRoot, type RootKind } from './debian-root';
import { prepareDockerHost } from './docker-host';
import { hostCgroup } from './host-cgroup';
import type { Network } from './network';
import { must, type Ran, run } from './run';
import { shortenPackageLists } from './shorten-package-lists';

/** A Debian container booted with its own init, on an isolated network. */
export interface TestHost extends AsyncDisposable {
  readonly name: string;
  readonly address: string;
  /** Its root directory, as seen from outside. */
  readonly root: string;
  /** The outside PID of its init, which gives access to its private mounts. */
  leader(): number | undefined;
  /** Runs a POSIX shell script as root on the host. */
  sh(script: string): Promise<Ran>;
  /** Reboots through init and waits until the host is up. */
  reboot(): Promise<void>;
  /** Waits until the host reboots by itself, then boots it unless it is to stay down. */
  followReboot(options?: { readonly staysDown: boolean }): Promise<void>;
  /** Disconnects the host, whose kernel would still respond, and kills every process. */
  powerOff(): Promise<void>;
  powerOn(): Promise<void>;
  /** Every path below the root with its kind and mode, without what the system itself writes. */
  files(): string[];
}

export interface HostOptions {
  readonly network: Network;
  readonly name: string;
  readonly kind?: RootKind;
  /** Whether it has the Node that runs this test, as `/usr/local/bin/node`. */
  readonly hasNode?: boolean;
  /** Whether apt's lists have their real size. Default: false. */
  readonly hasFullPackageLists?: boolean;
  /** A directory whose files appear in its root without being copied. */
  readonly layer?: string;
  /** Block devices that it may mount, or directories that it shares with this machine. */
  readonly devices?: readonly string[];
}

/** Exit code of systemd-nspawn for a reboot request, when it has no unit of its own. */
const BOOT_AGAIN = 133;
const BOOT_MS_MAX = 300_000;
const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

export async function startHost(options: HostOptions): Promise<TestHost> {
  const { network, name, kind = 'systemd', hasNode = true, devices = [] } = options;
  const { namespace, address } = await network.addHost();
  const directory = await mkdtemp(join(tmpdir(), 'opsbro-host-'));
  const lower = await debianRoot(kind);
  const root = await mountRoot(directory, options.layer ? `${options.layer}:${lower}` : lower);
  if (!options.hasFullPackageLists) shortenPackageLists(lower, root);
  writeFileSync(join(root, 'etc/hostname'), `${name}\n`);
  writeFileSync(join(root, 'etc/machine-id'), `${machineId()}\n`);
  if (hasNode) copyFileSync(process.execPath, join(root, 'usr/local/bin/node'));
  const hasDocker = kind === 'docker' || kind === 'podman';
  const hasServices = hasDocker || kind === 'services';
  if (hasServices) poseAsVirtualMachine(root);
  const cgroup = hostCgroup(basename(directory), { hasControllers: hasDocker });
  const flags = [
    ...[
      `--directory=${root}`,
      `--machine=${name}`,
      `--network-namespace-path=/run/netns/${namespace}`,
    ],
    // For nftables and new interfaces. Other init systems would take the interface down at a reboot.
    ...(hasServices ||
    ['busybox', 'discovery', 'firewall', 'resolver', 'rules', 'tiers'].includes(kind)
      ? ['--capability=CAP_NET_ADMIN']
      : []),
    ...(hasDocker ? prepareDockerHost(root, directory) : []),
    ...devices.map((device) => `--bind=${device}`),
  ];
  let container = boot(cgroup.enter, flags);
  const sh = (script: string) => inside(container, script);
  const powerOn = async () => {
    await must('ip', 'link', 'set', namespace, 'up');
    await cgroup.remove();
    container = boot(cgroup.enter, flags);
    await booted(kind, sh);
  };
  const followReboot: TestHost['followReboot'] = async (options) => {
    await ended(container);
    if (container.exitCode !== BOOT_AGAIN) throw new Error(`${name} did not boot anew`);
    if (options?.staysDown) await must('ip', 'link', 'set', namespace, 'down');
    else await powerOn();
  };
  await booted(kind, sh);
  return {
    followReboot,
    name,
    address,
    root,
    sh,
    powerOn,
    async powerOff() {
      await must('ip', 'link', 'set', namespace, 'down');
      await end(container);
    },
    leader: () => leaderOf(container),
    files: () => listFiles(root),
    async reboot() {
      await sh('(sleep 0.2; reboot) >/dev/null 2>&1 &');
      await followReboot();
    },
    async [Symbol.asyncDispose]() {
      await end(container);
      await cgroup.remove();
      await run('umount', [root]);
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** @returns the script's output @throws {Error} if it fails */
export async function sh(host: Pick<TestHost, 'name' | 'sh'>, script: string): Promise<string> {
  const { code, output } = await host.sh(script);
  if (code !== 0) throw new Error(`Exit code ${code} on ${host.name}:\n${output}`);
  return output.trim();
}

/**
 * Mounts a writable overlay on the cached root.
 * @param lower one directory, or several separated by colons, topmost first
 * @returns the mount point
 */
export async function mountRoot(directory: string, lower: string): Promise<string> {
  const [upper, work, root] = ['upper', 'work', 'root'].map((name) => join(directory, name));
  for (const path of [upper, work, root]) mkdirSync(path ?? '');
  // The root is discarded, so `volatile` skips fsync.
  const layers = `volatile,lowerdir=${lower},upperdir=${upper},workdir=${work}`;
  await must('mount', '-t', 'overlay', 'overlay', '-o', layers, root ?? '');
  return root ?? '';
}

/** The agent skips most host checks in a container, which it recognises by this marker. */
function poseAsVirtualMachine(root: string): void {
  writeFileSync(join(root, 'etc/tmpfiles.d/virtual-machine.conf'), 'f+ /run/systemd/container\n');
}

/** The end of each container's standard error. */
const lastErrors = new WeakMap<ChildProcess, string>();

function boot(prelude: string, flags: readonly string[]): ChildProcess {
  const words = [
    ...['--quiet', '--boot', '--register=no', '--keep-unit', ...flags],
    ...['--resolv-conf=off', '--timezone=off', '--console=pipe'],
    // Hosts inherit the machine's cgroup version, and systemd 257 accepts v1 only with this argument.
    'SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1',
  ];
  // Keep stdin open, since EOF would halt the container.
  const container = spawn('sh', ['-ec', `${prelude}\nexec systemd-nspawn "$@"`, 'sh', ...words], {
    stdio: ['pipe', 'ignore', 'pipe'],
  });
  container.stderr.setEncoding('utf8').on('data', (text: string) => {
    lastErrors.set(container, `${lastErrors.get(container) ?? ''}${text}`.slice(-2_000));
  });
  return container;
}

/** The outside PID of the container's process 1. */
function leaderOf({ pid }: ChildProcess): number | undefined {
  const path = `/proc/${pid}/task/${pid}/children`;
  try {
    const first = Number.parseInt(readFileSync(path, 'utf8'), 10);
    return Number.isNaN(first) ? undefined : first;
  } catch {
    return undefined;
  }
}

async function inside(container: ChildProcess, script: string): Promise<Ran> {
  const leader = leaderOf(container);
  if (leader === undefined) {
    const state = container.exitCode ?? container.signalCode ?? 'running';
    const errors = lastErrors.get(container) ?? '';
    return { code: 1, output: `the host is not up (systemd-nspawn: ${state})\n${errors}` };
  }
  const words = ['-t', String(leader), '-m', '-p', '-n', '-u', '-i', '--root', '--wd'];
  const shell = ['/usr/bin/env', '-i', `PATH=${PATH}`, 'HOME=/root', 'LC_ALL=C', '/bin/sh'];
  return run('nsenter', [...words, ...shell], script);
}

const SYSTEMD_UP = 'systemctl is-system-running | grep -qE "running|degraded"';
const OPENRC_UP = '[ "$(cat /run/openrc/softlevel)" = default ] && runlevel | grep -q " [2-5]$"';

/** Detects that each init system has finished booting. */
const UP: Record<RootKind, string> = {
  systemd: SYSTEMD_UP,
  stock: SYSTEMD_UP,
  discovery: SYSTEMD_UP,
  resolver: SYSTEMD_UP,
  postgres: SYSTEMD_UP,
  services: SYSTEMD_UP,
  docker: SYSTEMD_UP,
  podman: SYSTEMD_UP,
  balancer: SYSTEMD_UP,
  website: SYSTEMD_UP,
  rules: SYSTEMD_UP,
  firewall: SYSTEMD_UP,
  ssh: 'systemctl is-active ssh',
  init: 'runlevel | grep -q " [2-5]$"',
  openrc: OPENRC_UP,
  busybox: OPENRC_UP,
};

async function booted(kind: RootKind, sh: TestHost['sh']): Promise<void> {
  await until(async () => (await sh(UP[kind])).code === 0);
}

async function until(isSo: () => Promise<boolean>): Promise<void> {
  const endMs = performance.now() + BOOT_MS_MAX;
  while (!(await isSo())) {
    if (performance.now() > endMs) throw new Error(`a host was not up after ${BOOT_MS_MAX} ms`);
    await sleep(500);
  }
}

async function end(container: ChildProcess): Promise<void> {
  const leader = leaderOf(container);
  if (leader === undefined) container.kill('SIGTERM');
  else process.kill(leader, 'SIGKILL');
  await ended(container);
}

async function ended(container: ChildProcess): Promise<void> {
  if (container.exitCode !== null || container.signalCode !== null) return;
  await new Promise((resolve) => container.once('exit', resolve));
}

/** Paths that the running system writes, in addition to in-memory file systems. */
const NOT_LISTED = new Set([
  ...['proc', 'sys', 'run', 'dev', 'tmp'],
  ...['var/log', 'var/lib/systemd', 'usr/lib/rc/cache'],
]);

function listFiles(root: string, folder = ''): string[] {
  return readdirSync(join(root, folder)).flatMap((name) => {
    const path = join(folder, name);
    if (NOT_LISTED.has(path)) return [];
    const stat = lstatSync(join(root, path));
    const own = `${path} ${stat.mode.toString(8)}`;
    return stat.isDirectory() ? [own, ...listFiles(root, path)] : [own];
  });
}

function machineId(): string {
  return crypto.randomUUID().replaceAll('-', '');
}
