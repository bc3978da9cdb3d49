import { z } from 'zod';
import { valueClaims } from '../definitions/claims';
import {
  COMPLIANT,
  defineRuleType,
  type Finding,
  joinFindings,
  manualFinding,
} from '../definitions/define-rule-type';
import { accountName, entryName, oneLine, present } from '../definitions/parameter-schemas';
import { isDeleted } from '../definitions/removed-access';
import { missingUserFinding } from '../inspection/job-account';
import { type DesiredTimer, loadedTimer } from '../inspection/loaded-timer';
import type { MachineView } from '../inspection/machine-view';
import { absentFinding, textFinding } from '../inspection/text-finding';
import type { Change } from '../planning/change';
import { service } from './service';

const COMMAND_MS = 30_000;

/** Fails only if systemd cannot load the unit, because a later rule may install its program. */
const VERIFY = `copy=$(mktemp -d) || exit 1
trap 'rm -rf "$copy"' EXIT
cat "$1" >"$copy/$2"
! systemd-analyze verify --man=no "$copy/$2" 2>&1 | grep -F -B 3 "$2 has a bad unit file setting"`;

export const systemdTimer = defineRuleType({
  name: 'systemd-timer',
  summary: 'Manages a systemd timer. Missed runs are caught up.',
  proof:
    'systemd has loaded both units with this calendar, user and command, the user exists, and the timer is active and enabled. This does not prove that the command succeeds; one with quotes, escapes or variables is compared only in the unit file.',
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
  manages: ({ name, on_calendar, command, user, present }) =>
    valueClaims(`timer ${name}`, {
      existence: present,
      ...(present && { schedule: on_calendar, command, user }),
    }),
  withoutAccess: (wanted, removed) =>
    wanted.present && isDeleted(wanted.user, removed) ? undefined : wanted,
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
    const verify = ['sh', '-c', VERIFY, 'sh', '{file}', own];
    const files = joinFindings([
      await textFinding({ file: at(own), ...rights, check: verify }, machine, () =>
        serviceText(name, user, command),
      ),
      await textFinding({ file: at(timer), ...rights, check }, machine, () =>
        timerText(name, on_calendar),
      ),
    ]);
    // systemd still has the old unit loaded.
    if (files.changes.length > 0)
      return { differences: files.differences, changes: [...files.changes, ...reload(name)] };
    const wanted = { name, calendar: on_calendar ?? '', command: command ?? '', user };
    const isSystemd = (await machine.files.facts('/run/systemd/system')) !== undefined;
    return joinFindings([
      isSystemd ? await loadedFinding(wanted, machine) : COMPLIANT,
      runs,
      await missingUserFinding(user, machine),
    ]);
  },
});

async function loadedFinding(wanted: DesiredTimer, machine: MachineView): Promise<Finding> {
  const { name, calendar } = wanted;
  const { differences, needsReload, neverRuns } = await loadedTimer(wanted, machine);
  if (differences.length > 0)
    return needsReload
      ? { differences, changes: reload(name) }
      : manualFinding(
          differences,
          `another file overrides the rule; see "systemctl cat ${name}.timer ${name}.service"`,
        );
  const difference = { what: `calendar of timer ${name}`, expected: 'a future time' };
  return manualFinding(
    neverRuns ? [{ ...difference, found: calendar }] : [],
    'the timer never runs; correct on_calendar',
  );
}

function reload(name: string): Change[] {
  const timer = `${name}.timer`;
  return [['daemon-reload'], ['enable', '--', timer], ['restart', '--', timer]].map((words) => ({
    is: 'command',
    object: `timer ${name}`,
    words: ['systemctl', ...words],
    timeoutMs: COMMAND_MS,
    isFollowUp: true,
  }));
}

function serviceText(name: string, user: string, command = ''): string {
  return `[Unit]\nDescription=${name}\n\n[Service]\nType=oneshot\nUser=${user}\nExecStart=${command}\n`;
}

function timerText(name: string, calendar = ''): string {
  return `[Unit]\nDescription=${name}\n\n[Timer]\nOnCalendar=${calendar}\nPersistent=true\n\n[Install]\nWantedBy=timers.target\n`;
}
