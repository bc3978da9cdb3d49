import { expect, test } from 'vitest';
import systemdUnits from '@/packs/linux/collectors/systemd_units';
import { hostWith } from '../../support/recorded-host';
import { watchedHost } from './watched-host';

const BOOT_MS = 1e7;

/** A timer whose runs are too short to be seen, unless one hangs. */
function start(periodMinutes: number) {
  const { agent, see, restart } = watchedHost('linux', [systemdUnits]);
  let hangsSinceMs: number | undefined;
  const run = async (words: string[]) => {
    const runs = Math.floor((hangsSinceMs ?? agent.clock.nowMs()) / (periodMinutes * 60_000));
    const shown = words.includes('job.timer')
      ? `Id=job.timer\nUnit=job.service\nLastTriggerUSec=run ${runs}\n`
      : `Id=job.service\nInactiveExitTimestampMonotonic=${1_000 * (BOOT_MS + (hangsSinceMs ?? 0))}\n`;
    const job = hangsSinceMs === undefined ? '' : 'job.service loaded activating start\n';
    const stdout = words.includes('show') ? shown : `${job}job.timer loaded active waiting\n`;
    return { is: 'ended', code: 0, stdout, stderr: '' };
  };
  const files = {
    '/run/systemd/system/.keep': '',
    '/proc/self/mountinfo': '30 1 0:26 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw\n',
  };
  const host = {
    ...hostWith(files),
    run,
    wallMs: () => agent.clock.wallMs(),
    sinceBootMs: () => BOOT_MS + agent.clock.nowMs(),
  };
  function pass(minutes: number, job: 'runs' | 'hangs'): Promise<string[]> {
    hangsSinceMs = job === 'hangs' ? (hangsSinceMs ?? agent.clock.nowMs()) : undefined;
    return see(host, 2 * minutes);
  }
  return { agent, pass, restart };
}

test('a minutely job that hangs alerts until it ends, also across a restart', async () => {
  const { pass, restart } = start(1);
  expect(await pass(27, 'runs')).toEqual([]);
  expect(await pass(8, 'hangs')).toEqual([
    expect.stringMatching(
      /warning: job.service has not finished.* run time: [56] min.* \(usually 0 s\)/,
    ),
  ]);
  restart({ keepsMemory: true });
  expect(await pass(10, 'hangs')).toEqual([]);
  expect(await pass(2, 'runs')).toEqual([
    'timer-run-time ok: job.service run time: 0 s (usually 0 s)',
  ]);
});

test('a rarer job is pending for two runs, and may then take an eighth of its period', async () => {
  const { agent, pass } = start(120);
  await pass(200, 'runs');
  expect(agent.states('timer-run-time')).toEqual({ 'job.service': 'pending' });
  await pass(80, 'runs');
  expect(await pass(14, 'hangs')).toEqual([]);
  expect(await pass(6, 'hangs')).toEqual([expect.stringContaining('warning')]);
});
