import { lstat } from 'node:fs/promises';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { canonicalCrontab, portableSchedule, scheduleError } from '@/common/base/crontab';
import { pathClaims, valueClaims } from '../definitions/claims';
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
import { isDeleted } from '../definitions/removed-access';
import { expiredUserFinding, missingUserFinding } from '../inspection/job-account';
import type { MachineView } from '../inspection/machine-view';
import { absentFinding, textFinding } from '../inspection/text-finding';
import { agentCommand, type Job, zoneJobCommand, zoneJobFinding } from '../inspection/zone-job';

/** Such a schedule loads even if it never runs, so that the file's other rules still apply. */
const FIVE_FIELDS = /^[0-9A-Za-z*,/-]+(?: [0-9A-Za-z*,/-]+){4}$/;

/** Programs that read /etc/cron.d, unless they are BusyBox. The last two are systemd-cron. */
const DAEMONS = [
  ...['/usr/sbin/cron', '/usr/sbin/crond', '/usr/bin/crond', '/usr/sbin/bcron-sched'],
  ...['/usr/lib', '/lib'].map(
    (folder) => `${folder}/systemd/system-generators/systemd-crontab-generator`,
  ),
];

/** Debian's cron ignores a file with a longer command. */
const COMMAND_BYTES_MAX = 998;
/** The agent may start before cron. */
const BOOT_SECONDS = 300;
const RIGHTS = { owner: '0', group: '0', permissions: 0o644 };

export const cronJob = defineRuleType({
  name: 'cron-job',
  summary: 'Manages a cron job.',
  proof:
    'The file has the job, its command is short enough for cron, its user exists and has not expired, and a cron daemon is installed and not stopped; a zone job also needs a Raft leader and no missed run. This does not prove that the command succeeds, or that other PAM modules allow it.',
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
  manages({ name, schedule = '', command, user, once_per_zone, present }) {
    const file = `/etc/cron.d/${name}`;
    if (!present) return pathClaims(file, { type: 'nothing' });
    const line = `${portableSchedule(schedule)} ${user} ${command}\n`;
    const content = (text: string): string =>
      canonicalCrontab(text.replaceAll('\\%', '%')) ===
      canonicalCrontab(line.replaceAll('\\%', '%'))
        ? text
        : line;
    return [
      ...pathClaims(file, { type: 'file', content, permissions: 0o644 }),
      ...valueClaims(file, { once_per_zone: once_per_zone === true }),
    ];
  },
  withoutAccess: (wanted, removed) =>
    wanted.present && isDeleted(wanted.user, removed) ? undefined : wanted,
  async inspect({ name, schedule = '', command = '', user, once_per_zone, present }, machine) {
    const file = `/etc/cron.d/${name}`;
    if (!present)
      return joinFindings([
        await absentFinding(file, machine),
        await absentFinding(scriptOf(name), machine),
      ]);
    const error = scheduleError(portableSchedule(schedule));
    if (error !== undefined) {
      const difference = {
        what: `schedule of ${name}`,
        expected: 'a schedule that runs',
        found: schedule,
      };
      return manualFinding([difference], `correct the rule: ${error}`);
    }
    const job = { name, schedule: portableSchedule(schedule), user, command };
    const account = await missingUserFinding(user, machine);
    // cron would reject the file, and not read it again when the user is created.
    if (account.differences.length > 0 && !once_per_zone) return account;
    const daemon = await daemonFinding(machine);
    // Writing the file would fail without naming the cause.
    if (daemon.differences.length > 0 && !(await machine.files.facts('/etc/cron.d'))) return daemon;
    return joinFindings([
      await filesFinding(job, once_per_zone === true, machine),
      await hardLinkFinding(file, machine),
      daemon,
      account,
      await expiredUserFinding(once_per_zone ? 'root' : user, machine),
      once_per_zone ? await zoneJobFinding(name, machine) : COMPLIANT,
    ]);
  },
});

async function filesFinding(job: Job, isZoneJob: boolean, machine: MachineView): Promise<Finding> {
  const { name, schedule, user, command } = job;
  const agent = isZoneJob ? await agentCommand(machine) : undefined;
  const lineOf = (text: string): string =>
    escapePercent(isZoneJob ? zoneJobCommand({ ...job, command: text }, agent) : text);
  // The zone wrapper must not make a command too long, so such a command gets its own file.
  const hasScript = isZoneJob && (await isTooLong(lineOf(command), machine));
  const script = scriptOf(name);
  const line = lineOf(hasScript ? `. ${script}` : command);
  if (await isTooLong(line, machine)) {
    const [expected, found] = [`at most ${COMMAND_BYTES_MAX}`, String(Buffer.byteLength(line))];
    return manualFinding(
      [{ what: `length of the command of ${name} in bytes`, expected, found }],
      'the command is too long for cron; move it to a script',
    );
  }
  const wanted = `${schedule} ${isZoneJob ? 'root' : user} ${line}\n`;
  const entry = await textFinding({ file: `/etc/cron.d/${name}`, ...RIGHTS }, machine, (text) =>
    canonicalCrontab(text) === canonicalCrontab(wanted) ? text : wanted,
  );
  if (!hasScript) return joinFindings([entry, await absentFinding(script, machine)]);
  // What cron would have passed to the shell.
  const content = `${command.replace(/\\([%\\])/g, '$1')}\n`;
  return joinFindings([
    await textFinding({ file: script, ...RIGHTS }, machine, () => content),
    entry,
  ]);
}

async function hardLinkFinding(file: string, { root }: MachineView): Promise<Finding> {
  const links = (await lstat(join(root, file)).catch(() => undefined))?.nlink ?? 0;
  return manualFinding(
    links > 1 ? [{ what: `hard links of ${file}`, expected: '1', found: String(links) }] : [],
    'cron ignores such a file; remove its other links',
  );
}

/** cron ignores hidden files. */
function scriptOf(name: string): string {
  return `/etc/cron.d/.${name}.sh`;
}

/** cron ends the command at an unescaped %. */
function escapePercent(command: string): string {
  return command.replace(/\\.|%/g, (match) => (match === '%' ? '\\%' : match));
}

/** cronie accepts longer commands. SUSE installs it as /usr/sbin/cron. */
async function isTooLong(command: string, machine: MachineView): Promise<boolean> {
  if (Buffer.byteLength(command) <= COMMAND_BYTES_MAX) return false;
  const versionOf = await machine.packages();
  return typeof (await versionOf('cronie')) !== 'string';
}

/** Other packages create /etc/cron.d, so it exists on hosts that never run its jobs. */
async function daemonFinding(machine: MachineView): Promise<Finding> {
  const drift = (found: string, remark: string): Finding =>
    manualFinding([{ what: 'cron daemon', expected: 'running', found }], remark);
  let found = 'not installed';
  for (const path of DAEMONS) {
    if (!(await isInstalled(path, machine))) continue;
    if (path.endsWith('-generator')) return COMPLIANT;
    if (!(await machine.files.link(path))?.includes('busybox')) return stoppedFinding(machine);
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

async function stoppedFinding(machine: MachineView): Promise<Finding> {
  let found: string | undefined;
  for (const name of ['cron', 'crond', 'cronie', 'dcron']) {
    const service = await machine.service(name);
    if (service?.isRunning || (service?.isEnabled && uptime() < BOOT_SECONDS)) return COMPLIANT;
    if (service?.isThere) found ??= service.isEnabled ? 'stopped' : 'stopped and disabled';
  }
  return manualFinding(
    found === undefined ? [] : [{ what: 'cron daemon', expected: 'running', found }],
    'enable and start the cron service',
  );
}
