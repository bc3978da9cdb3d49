import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { fact } from '@/agent/collectors/shape';
import { detectContainer } from '../virtualisation/container';

const SOURCES = [
  {
    marker: '/run/systemd/system',
    command: ['timedatectl', 'status'],
    status: /synchronized: (\w+)/,
    bad: 'no',
  },
  {
    marker: '/var/run/chrony',
    command: ['chronyc', '-n', 'tracking'],
    status: /^Leap status\s*: (\w+)/m,
    bad: 'Not',
  },
];

/** timedatectl reports the kernel's status, whichever NTP client maintains it. */
export default defineCollector({
  name: 'clock_sync',
  summary: 'Clock synchronization status from timedatectl or chrony.',
  intervalMs: 600_000,
  timeoutMs: 25_000,
  shape: { synchronized: fact<boolean>('True if the system clock is synchronized.') },
  async collect({ host, signal }) {
    if (detectContainer(host) !== 'none')
      return notEligible("the clock belongs to the container's host");
    for (const { command, status, bad } of SOURCES.filter(({ marker }) => host.exists(marker))) {
      const exit = await host.run(command, { timeoutMs: 10_000, signal });
      const value = exit.is === 'ended' ? status.exec(exit.stdout)?.[1] : undefined;
      if (value !== undefined) return { kind: 'data', data: { synchronized: value !== bad } };
    }
    return notEligible('neither timedatectl nor chronyc reports a status');
  },
});
