import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { cronJob } from '@/agent/compliance/rule-types/cron-job';
import { portableSchedule, scheduleError } from '@/common/base/crontab';
import { canCompareWith, filesOf, testMachine } from './differential';

const isValid = (schedule: string) => scheduleError(portableSchedule(schedule)) === undefined;

test.runIf(canCompareWith('/usr/bin/crontab'))(
  'schedules agree with the syntax check of crontab',
  async () => {
    const machine = testMachine();
    for (const text of await filesOf(
      ['0', '07', '12', '24', '32', '60', '1-5/2', '*/3', '*/0', '5/2', 'Mon-Fri', 'jan', 'monday'],
      8,
    )) {
      for (const index of [0, 1, 2, 3, 4]) {
        const schedule = Array(5)
          .fill('*')
          .with(index, text.trim().replaceAll('\n', ','))
          .join(' ');
        machine.put('/job', `${schedule} true\n`);
        const { status } = spawnSync('/usr/bin/crontab', ['-n', machine.at('/job')]);
        expect.soft(isValid(schedule), schedule).toBe(status === 0);
      }
    }
  },
);

test.each(['0 24 * * *', '0 22-2 * * *', '0 0 30 feb *'])(
  'rejects %s, which never runs',
  (schedule) => {
    expect(isValid(schedule)).toBe(false);
  },
);

test.each([
  ['@daily', '# x\n\n00 0\t* * *  root date +\\%F\n', undefined],
  ['*/30 0 * * sun', '0,30 0 * * 7 root date +\\%F\n', undefined],
  ['0 0 * * fri-sun', '', '0 0 * * fri-7'],
  ['0 0 * * 1', '0 0 1-31 * 1 root date +\\%F\n', '0 0 * * 1'],
  ['@daily', '@daily root date +\\%F', '@daily'],
  ['@daily', '@daily root date +\\%F\r\n', '@daily'],
  ['@daily', '@daily root date +%F\n', '@daily'],
])('compares %s with %j', async (schedule, text, written) => {
  const machine = testMachine();
  machine.put('/etc/cron.d/job', text);
  for (const command of ['date +%F', 'date +\\%F']) {
    const { changes } = await machine.inspect(cronJob, { name: 'job', schedule, command });
    expect(changes.find((change) => change.is === 'file')?.content).toBe(
      written && `${written} root date +\\%F\n`,
    );
  }
});
