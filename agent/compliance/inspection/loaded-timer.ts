import { AppError } from '@/common/base/errors';
import type { Difference } from '@/common/compliance/compliance';
import { RejectedConfiguration } from '../definitions/define-rule-type';
import type { MachineView } from './machine-view';
import { failureOf } from './program-answers';

export type DesiredTimer = Readonly<Record<'name' | 'calendar' | 'command' | 'user', string>>;

export interface LoadedTimer {
  readonly differences: readonly Difference[];
  /** The unit files have changed since systemd loaded them. */
  readonly needsReload: boolean;
  /** Its calendar has no future time, and it has never run. */
  readonly neverRuns: boolean;
}

const PROPERTIES =
  '--property=LoadState,NeedDaemonReload,SubState,TimersCalendar,LastTriggerUSec,Unit,User,ExecStart';

/**
 * Compares a timer with the units that systemd has loaded, including their drop-ins.
 * @throws {RejectedConfiguration} if systemd rejects one of the units
 */
export async function loadedTimer(
  { name, calendar, command, user }: DesiredTimer,
  machine: MachineView,
): Promise<LoadedTimer> {
  const timer = await loadedUnit(`${name}.timer`, machine);
  const service = await loadedUnit(`${name}.service`, machine);
  const normal = await output(['systemd-analyze', 'calendar', '--', calendar], machine, '');
  const all = (text: string, pattern: RegExp): string =>
    [...text.matchAll(pattern)].map(([, value]) => value).join(', ') || 'none';
  const compared: [what: string, expected: string, found: string][] = [
    ['calendar', all(normal, /Normalized form: (.*)/g), all(timer, /OnCalendar=(.*?) ;/g)],
    ['unit', `${name}.service`, all(timer, /^Unit=(.*)/gm)],
    ['user', user, all(service, /^User=(.*)/gm)],
  ];
  const differences = compared
    .filter(([, expected, found]) => expected !== found)
    .map(([what, expected, found]) => ({ what: `${what} of timer ${name}`, expected, found }));
  // systemd shows a command after it has resolved quotes, escapes and specifiers.
  const isVerbatim = !/["'\\%$;]/.test(command);
  const loaded = all(service, /argv\[\]=(.*?) ; ignore_errors=/g);
  if (loaded === 'none' || (isVerbatim && loaded !== command.trim().split(/\s+/).join(' ')))
    differences.push({
      what: `command of timer ${name}`,
      expected: "the rule's command",
      found: loaded === 'none' ? loaded : 'another command',
    });
  return {
    differences,
    needsReload: /^NeedDaemonReload=yes$/m.test(`${timer}${service}`),
    neverRuns: /^SubState=elapsed$/m.test(timer) && !/^LastTriggerUSec=.*\d/m.test(timer),
  };
}

async function loadedUnit(unit: string, machine: MachineView): Promise<string> {
  const text = await output(['systemctl', 'show', PROPERTIES, '--', unit], machine);
  if (/^LoadState=(?:bad-setting|error)$/m.test(text) && /^NeedDaemonReload=no$/m.test(text))
    throw new RejectedConfiguration(
      `systemd rejects ${unit}; see "journalctl --unit ${unit}" and correct the rule`,
    );
  return text;
}

async function output(
  words: readonly string[],
  { ask }: MachineView,
  inputs?: string,
): Promise<string> {
  const exit = await ask(words, inputs === undefined ? {} : { inputs });
  if (exit.is === 'ended' && exit.code === 0) return exit.stdout;
  throw new AppError('INVALID', `${words[0]} ${words[1]} failed: ${failureOf(exit)}`);
}
