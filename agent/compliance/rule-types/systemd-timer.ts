import { z } from 'zod';
import { defineRuleType, joinFindings } from '../definitions/define-rule-type';
import { accountName, entryName, oneLine, present } from '../definitions/parameter-schemas';
import { absentFinding, textFinding } from '../inspection/text-finding';
import type { Change } from '../planning/change';
import { service } from './service';

const COMMAND_MS = 30_000;

export const systemdTimer = defineRuleType({
  name: 'systemd-timer',
  summary: 'Manages a systemd timer. Missed runs are caught up.',
  parameters: z
    .strictObject({
      name: entryName.describe('Unit name in /etc/systemd/system.'),
      on_calendar: oneLine
        .optional()
        .describe('In systemd.time(7) format, such as Mon..Fri 02:30.'),
      command: oneLine
        .regex(/^\//, 'expected a command with the absolute path of its program')
        .optional()
        .describe(
          'Command, such as /usr/local/bin/backup --all. No shell is used. Write %% for % and $$ for $, as in ExecStart.',
        ),
      user: accountName.default('root').describe('User to run as.'),
      present,
    })
    .refine(
      ({ on_calendar, command, present }) =>
        !present || (on_calendar !== undefined && command !== undefined),
      { error: 'expected on_calendar and a command' },
    ),
  async inspect({ name, on_calendar, command, user, present }, machine) {
    const [timer, own] = [`${name}.timer`, `${name}.service`];
    const at = (unit: string) => `/etc/systemd/system/${unit}`;
    const runs = await service.inspect(
      { service: timer, running: present, enabled: present },
      machine,
    );
    if (!present) {
      const files = [
        await absentFinding(at(timer), machine),
        await absentFinding(at(own), machine),
      ];
      return joinFindings([runs, ...files]);
    }
    const rights = { owner: '0', group: '0', permissions: 0o644 };
    const check = ['systemd-analyze', 'calendar', '--', on_calendar ?? ''];
    const files = joinFindings([
      await textFinding({ file: at(own), ...rights }, machine, () =>
        serviceText(name, user, command),
      ),
      await textFinding({ file: at(timer), ...rights, check }, machine, () =>
        timerText(name, on_calendar),
      ),
    ]);
    if (files.changes.length === 0) return runs;
    // systemd still has the old unit loaded.
    const changes = [['daemon-reload'], ['enable', '--', timer], ['restart', '--', timer]].map(
      (words): Change => {
        return {
          is: 'command',
          object: `timer ${name}`,
          words: ['systemctl', ...words],
          timeoutMs: COMMAND_MS,
          isFollowUp: true,
        };
      },
    );
    return { differences: files.differences, changes: [...files.changes, ...changes] };
  },
});

function serviceText(name: string, user: string, command = ''): string {
  return `[Unit]\nDescription=${name}\n\n[Service]\nType=oneshot\nUser=${user}\nExecStart=${command}\n`;
}

function timerText(name: string, calendar = ''): string {
  return `[Unit]\nDescription=${name}\n\n[Timer]\nOnCalendar=${calendar}\nPersistent=true\n\n[Install]\nWantedBy=timers.target\n`;
}
