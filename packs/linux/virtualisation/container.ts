import type { Host } from '@/agent/collectors/host';
import { parseMountinfo } from '../mounts/mount-table';

/** A process never moves into or out of a container. */
const detected = new WeakMap<Host, string>();

/**
 * The container type of PID 1, or `none`. The runtime's declaration takes precedence over guesses
 * from cgroup names.
 */
export function detectContainer(host: Host): string {
  const container =
    detected.get(host) ??
    (isWholeMachine(host) ? 'none' : (declaredContainer(host) ?? guessedContainer(host) ?? 'none'));
  detected.set(host, container);
  return container;
}

/**
 * A machine built from a container image keeps the runtime's marker files. Visible kernel threads
 * and a disk-backed root rule out a container.
 */
function isWholeMachine(host: Host): boolean {
  if (host.tryText('/proc/2/comm')?.trim() !== 'kthreadd') return false;
  const mounts = parseMountinfo(host.tryText('/proc/self/mountinfo') ?? '');
  const root = mounts.findLast(({ point }) => point === '/');
  return root !== undefined && root.root === '/' && root.source.startsWith('/dev/');
}

/** `/run/systemd/container` holds the `$container` variable of PID 1. */
function declaredContainer(host: Host): string | undefined {
  if (host.exists('/var/run/secrets/kubernetes.io/serviceaccount')) return 'kubernetes';
  if (host.exists('/run/.containerenv')) return 'podman';
  if (host.exists('/.dockerenv')) return 'docker';
  const declared =
    host.tryText('/run/systemd/container')?.trim() ??
    parseContainerVariable(host.tryText('/proc/1/environ') ?? '');
  return declared === undefined || declared === '' ? undefined : declared.slice(0, 64);
}

/** @param environ NUL-terminated variables, such as `container=lxc\0HOME=/\0` */
export function parseContainerVariable(environ: string): string | undefined {
  const variable = environ.split('\0').find((entry) => entry.startsWith('container='));
  return variable?.slice('container='.length);
}

function guessedContainer(host: Host): string | undefined {
  if (host.exists('/proc/vz') && !host.exists('/proc/bc')) return 'openvz';
  if (/microsoft/i.test(host.tryText('/proc/sys/kernel/osrelease') ?? '')) return 'wsl';
  return containerOfCgroups(host.tryText('/proc/1/cgroup') ?? '');
}

/** @param text lines such as `4:memory:/docker/0123…`; a cgroup namespace hides all but `/`. */
export function containerOfCgroups(text: string): string | undefined {
  if (/\/kubepods/.test(text)) return 'kubernetes';
  if (/\/libpod[-_]/.test(text)) return 'podman';
  if (/\/docker[/-]/.test(text)) return 'docker';
  if (/\/lxc[./]/.test(text)) return 'lxc';
  return undefined;
}
