import { z } from 'zod';
import { canonicalCrontab, portableSchedule, scheduleError } from '@/common/base/crontab';
import {
  COMPLIANT,
  defineRuleType,
  type Finding,
  joinFindings,
  manualFinding,
} from '../definitions/define-rule-type';
import {
  accountName,
  entryName,
  oneLine,
  present,
  yesOrNo,
} from '../definitions/parameter-schemas';
import type { MachineView } from '../inspection/machine-view';
import { absentFinding, textFinding } from '../inspection/text-finding';
import { zoneJobCommand, zoneJobFinding } from '../inspection/zone-job';

/** Such a schedule loads even if it never runs, so that the file's other rules still apply. */
const FIVE_FIELDS = /^[0-9A-Za-z*,/-]+(?: [0-9A-Za-z*,/-]+){4}$/;

/** Programs that read /etc/cron.d, unless they are BusyBox. The last two are systemd-cron. */
const DAEMONS = [
  ...['/usr/sbin/cron', '/usr/sbin/crond', '/usr/bin/crond', '/usr/sbin/bcron-sched'],
  ...['/usr/lib', '/lib'].map(
    (folder) => `${folder}/systemd/system-generators/systemd-crontab-generator`,
  ),
];

export const cronJob = defineRuleType({
  name: 'cron-job',
  summary: 'Manages a cron job.',
  parameters: z
    .strictObject({
      name: entryName.describe('File name in /etc/cron.d.'),
      schedule: z
        .string()
        .superRefine((schedule, context) => {
          if (FIVE_FIELDS.test(schedule)) return;
          const message = scheduleError(portableSchedule(schedule));
          if (message !== undefined) context.addIssue({ code: 'custom', message });
        })
        .optional()
        .describe('Minute, hour, day of month, month and day of week; or @daily.'),
      command: oneLine
        .optional()
        .describe('Shell command. A % is escaped for cron unless it already is.'),
      user: accountName.default('root').describe('User to run as.'),
      once_per_zone: yesOrNo
        .optional()
        .describe('Run on only one host of the zone at each scheduled time. Needs Raft.'),
      present,
    })
    .refine(({ schedule, once_per_zone }) => !once_per_zone || schedule?.trim() !== '@reboot', {
      error: 'once_per_zone needs a schedule other than @reboot',
    })
    .refine(
      ({ schedule, command, present }) =>
        !present || (schedule !== undefined && command !== undefined),
      { error: 'expected a schedule and a command' },
    ),
  async inspect({ name, schedule = '', command = '', user, once_per_zone, present }, machine) {
    const file = `/etc/cron.d/${name}`;
    if (!present) return absentFinding(file, machine);
    const error = scheduleError(portableSchedule(schedule));
    if (error !== undefined) {
      const difference = {
        what: `schedule of ${name}`,
        expected: 'a schedule that runs',
        found: schedule,
      };
      return manualFinding([difference], `correct the rule: ${error}`);
    }
    const line = once_per_zone
      ? `root ${zoneJobCommand({ name, schedule: portableSchedule(schedule), user, command })}`
      : `${user} ${command}`;
    // cron ends the command at an unescaped %.
    const escaped = line.replace(/\\.|%/g, (match) => (match === '%' ? '\\%' : match));
    const wanted = `${portableSchedule(schedule)} ${escaped}\n`;
    const edit = await textFinding(
      { file, owner: '0', group: '0', permissions: 0o644 },
      machine,
      (text) => (canonicalCrontab(text) === canonicalCrontab(wanted) ? text : wanted),
    );
    const zone = once_per_zone ? await zoneJobFinding(name, machine) : COMPLIANT;
    return joinFindings([edit, await daemonFinding(machine), zone]);
  },
});

/** Other packages create /etc/cron.d, so it exists on hosts that never run its jobs. */
async function daemonFinding(machine: MachineView): Promise<Finding> {
  const drift = (found: string, remark: string): Finding =>
    manualFinding([{ what: 'cron daemon', expected: 'running', found }], remark);
  let found = 'not installed';
  for (const path of DAEMONS) {
    if (!(await isInstalled(path, machine))) continue;
    if (path.endsWith('-generator')) return COMPLIANT;
    if (!(await machine.files.link(path))?.includes('busybox'))
      return (await isDisabled(machine))
        ? drift('stopped and disabled', 'enable and start the cron service')
        : COMPLIANT;
    found = 'BusyBox, which ignores /etc/cron.d';
  }
  return drift(found, 'install cron or cronie');
}

/** Rules do not follow links. Where these two are links, their targets are listed too. */
async function isInstalled(path: string, { files }: MachineView): Promise<boolean> {
  const folder = ['/lib', '/usr/sbin'].find((one) => path.startsWith(`${one}/`));
  if (folder !== undefined && (await files.link(folder)) !== undefined) return false;
  return (await files.facts(path)) !== undefined;
}

async function isDisabled(machine: MachineView): Promise<boolean> {
  let isThere = false;
  for (const name of ['cron', 'crond', 'cronie', 'dcron']) {
    const service = await machine.service(name);
    if (service?.isRunning || service?.isEnabled) return false;
    isThere ||= service?.isThere === true;
  }
  return isThere;
}
