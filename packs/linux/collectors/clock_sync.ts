import {
  defineCollector,
  type NotEligible,
  notEligible,
} from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { withPolicyHint } from '@/agent/collectors/security-policy';
import { fact } from '@/agent/collectors/shape';
import { perHost } from '../per-host';
import { detectContainer } from '../virtualisation/container';

const SOURCES = [
  {
    marker: '/run/systemd/system',
    socket: '/run/dbus/system_bus_socket',
    command: ['timedatectl', 'status'],
    status: /synchronized: (\w+)/,
    bad: 'no',
  },
  {
    marker: '/var/run/chrony',
    socket: '/var/run/chrony/chronyd.sock',
    command: ['chronyc', '-n', 'tracking'],
    status: /^Leap status\s*: (\w+)/m,
    bad: 'Not',
  },
];

/** Exists while systemd-timesyncd runs. */
const TIMESYNC_DIRECTORY = '/run/systemd/timesync';
/** The kernel gives up its status when its error, which grows by 500 ppm, has reached 16 s. */
const SYNCHRONIZED_MS = 32_000_000;
/** File times are coarser than the clock, and a small correction may follow them. */
const FUTURE_MS_MAX = 60_000;

const history = perHost(() => ({ hasWorked: false }));

/** timedatectl reports the kernel's status, whichever NTP client maintains it. */
export default defineCollector({
  name: 'clock_sync',
  summary: 'Clock synchronization status from timedatectl, chrony or systemd-timesyncd.',
  intervalMs: 600_000,
  timeoutMs: 25_000,
  shape: { synchronized: fact<boolean>('True if the system clock is synchronized.') },
  async collect({ host, signal }) {
    if (detectContainer(host) !== 'none')
      return notEligible("the clock belongs to the container's host");
    const failures: string[] = [];
    for (const source of SOURCES.filter(({ marker }) => host.exists(marker))) {
      const { command, status, bad } = source;
      const exit = await host.run(command, { timeoutMs: 10_000, signal });
      const value = exit.is === 'ended' && status.exec(exit.stdout)?.[1];
      history(host).hasWorked ||= Boolean(value);
      if (value) return { kind: 'data', data: { synchronized: value !== bad } };
      failures.push(...failuresOf(host, source, exit));
    }
    const synchronized = hasRecentSync(host);
    if (synchronized || isAwaitingSync(host)) return { kind: 'data', data: { synchronized } };
    return withoutStatus(host, failures.join('; '));
  },
});

/** None if the program is not installed, or has nothing to ask. */
function failuresOf(
  host: Host,
  { socket, command }: (typeof SOURCES)[number],
  exit: Awaited<ReturnType<Host['run']>>,
): string[] {
  const reason = exit.is === 'failed' ? exit.reason : exit.stderr.trim() || exit.stdout.trim();
  if (!host.exists(socket) || reason.endsWith('ENOENT')) return [];
  return [`${command[0]} failed: ${reason.slice(-200) || 'it reported no status'}`];
}

/** @throws {Error} if an installed program has failed for root, or after it has worked */
function withoutStatus(host: Host, failure: string): NotEligible {
  if (failure !== '' && host.user.uid === 0) throw new Error(withPolicyHint(host, failure));
  if (failure !== '' && history(host).hasWorked) throw new Error(failure);
  return notEligible(failure || 'neither timedatectl nor chronyc reports a status');
}

/** A policy that hides the file must not read as a clock that is not synchronized. */
function isAwaitingSync(host: Host): boolean {
  const denials = host.denials?.count;
  const names = host.list(TIMESYNC_DIRECTORY);
  if (!host.exists(TIMESYNC_DIRECTORY) || host.denials?.count !== denials) return false;
  return names.every((name) => host.exists(`${TIMESYNC_DIRECTORY}/${name}`));
}

/** systemd-timesyncd touches this file after each synchronization, and needs no D-Bus for it. */
function hasRecentSync(host: Host): boolean {
  const path = `${TIMESYNC_DIRECTORY}/synchronized`;
  const ageMs = host.wallMs() - (host.modifiedMs(path) ?? 0);
  return ageMs > -FUTURE_MS_MAX && ageMs < SYNCHRONIZED_MS;
}
