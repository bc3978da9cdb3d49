import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { resolveConfig, settings } from '@/agent/config/config';
import type { JobState } from '@/agent/patching/job-launcher';
import { ListRefresher, waitForRefresh } from '@/agent/patching/list-refresher';
import { Patching } from '@/agent/patching/patching';
import { seededRandom } from '@/common/base/random';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';

test('package lists are refreshed daily, hourly after a failure, and never during a turn', async () => {
  let machine: { job: JobState; busy?: string; started: (readonly string[])[] } = {
    job: { is: 'absent', stdout: '', log: '' },
    started: [],
  };
  let [isInTurn, finished] = [true, 0];
  const clock = new FakeClock();
  const refresher = new ListRefresher({
    ...{ clock, random: seededRandom(1) },
    launcher: {
      start: async (_, words) => void machine.started.push(words),
      state: () => machine.job,
      busyProgram: () => machine.busy,
    },
    mayRefresh: () => !isInTurn,
    onFinished: () => finished++,
  });
  const startsWithin = async (hours: number) => {
    for (let tick = 0; tick < hours * 12; tick++) {
      await clock.advance(300_000);
      await refresher.tick();
    }
    return machine.started.splice(0).length;
  };
  expect(await startsWithin(30)).toBe(0);
  [isInTurn, machine.busy] = [false, 'dpkg'];
  expect(await startsWithin(1)).toBe(0);
  machine = { job: { is: 'finished', stdout: '', log: 'E: failed' }, started: [] };
  expect(await startsWithin(3)).toBe(3);
  machine.job = { is: 'finished', stdout: 'The package lists are up to date.', log: '' };
  expect(await startsWithin(48)).toBe(2);
  expect(finished).toBe(5);
});

test.each([
  [{ allow: ['install'] }, 1],
  [{ allow: ['install'], refresh: true }, 1],
  [{ allow: ['install'], refresh: false }, 0],
  [{ allow: ['reboot'], refresh: true }, 0],
  [{}, 0],
])('the settings %j schedule %i refresh jobs', (updates, jobs) => {
  const dataDirectory = mkdtempSync(join(tmpdir(), 'opsbro-refresh-'));
  onTestFinished(() => rmSync(dataDirectory, { recursive: true }));
  const config = resolveConfig([settings.parse({ updates })], {
    dataDirectory,
    packsDirectory: dataDirectory,
  });
  const clock = new FakeClock();
  const schedule = vi.spyOn(clock, 'after');
  new Patching({ clock, config, log: new QuietLog() } as never, {} as never).start();
  expect(schedule).toHaveBeenCalledTimes(jobs);
});

test('a run waits for the daily refresh instead of failing on its lock', async () => {
  let waitedMs = 0;
  const launcher = { state: () => ({ is: waitedMs < 400_000 ? 'running' : 'finished' }) };
  await waitForRefresh(launcher as never, async (ms) => {
    waitedMs += ms;
  });
  expect(waitedMs).toBe(400_000);
});
