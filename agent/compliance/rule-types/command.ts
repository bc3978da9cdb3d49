import { z } from 'zod';
import { hasEscapedBytes } from '@/agent/platform/lossless-text';
import { pasteQuote } from '@/agent/platform/shell-quote';
import { DAY_MS } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import type { Difference } from '@/common/compliance/compliance';
import { splitArguments } from '@/common/monitoring/plugin-arguments';
import { durationMs, durationText, scalarText } from '@/common/monitoring/probe-fields';
import type { ZoneRun } from '../applying/zone-runs';
import { presenceClaims } from '../definitions/claims';
import {
  COMPLIANT,
  deferredFinding,
  defineRuleType,
  doubtfulFinding,
  type Finding,
  heldFinding,
} from '../definitions/define-rule-type';
import { accountName, MULTILINE, path, yesOrNo } from '../definitions/parameter-schemas';
import { isAbnormalExit } from '../inspection/command-launch';
import type { MachineView } from '../inspection/machine-view';
import type { AuthoredCommand, CommandChange } from '../planning/change';
import type { CommandGuards } from '../planning/command-guards';
import { unknownEffect } from '../planning/post-command';
import { allowCommand, allowProbe } from '../safeguards/allowlist';

const COMMAND_MS = 600_000;
/** Other rules wait for a probe. */
const PROBE_MS_MAX = 30_000;
/** Linux limits a variable, in which the input travels, to twice this size. */
const INPUT_BYTES_MAX = 65_536;

const words = z
  .union([z.array(z.string().min(1)).min(1).max(256), z.string().min(1).max(4_096)])
  .transform((value, context) => {
    const split = typeof value === 'string' ? splitArguments(value) : value;
    if (typeof split !== 'string') return split;
    context.addIssue({ code: 'custom', message: split });
    return z.NEVER;
  });

const text = scalarText(INPUT_BYTES_MAX)
  .refine((value) => Buffer.byteLength(value) <= INPUT_BYTES_MAX, 'expected at most 64 KiB')
  .refine(
    (value) => !value.includes('\0') && !hasEscapedBytes(value),
    'expected text; write binary data to a file instead',
  );

const environment = z
  .record(z.string(), z.union([z.boolean().transform(String), text]))
  .refine(
    (all) => Object.keys(all).every((name) => /^[A-Za-z_]\w*$/.test(name)),
    'expected names of letters, digits and _, such as PGHOST',
  )
  .refine(
    (all) => Buffer.byteLength(Object.entries(all).join()) <= INPUT_BYTES_MAX,
    'expected at most 64 KiB in all',
  );

const exitCode = z.coerce
  .number()
  .int()
  .min(0)
  .max(255)
  .refine(
    (code) => !isAbnormalExit(code),
    'expected another code: 126, 127 and 129 to 192 mean that a program did not start or was killed',
  );

const keys = z.strictObject({
  run: words.describe('Command as a list or a string. No shell is used.'),
  creates: path.optional().describe('File that the command creates.'),
  present: yesOrNo.default(true).describe('Set to false if the command removes the file.'),
  probe: words
    .optional()
    .describe('Command that succeeds if nothing needs to change. It must change nothing itself.'),
  probe_exit_code: exitCode.optional().describe('Exit code of a successful probe. Default: 0.'),
  probe_output: scalarText(4_096)
    .optional()
    .meta(MULTILINE)
    .describe('Whole standard output of a successful probe, without surrounding white space.'),
  once_per_zone: scalarText(1_024)
    .refine((value) => value.trim() !== '', 'expected a value, such as a version')
    .optional()
    .describe('Run on one host of the zone, once for each value, such as a version. Needs Raft.'),
  user: accountName.optional().describe("User of run and probe. Default: the agent's."),
  directory: path.optional().describe('Working directory of run and probe.'),
  environment: environment.optional().describe('Variables of run and probe. May contain secrets.'),
  stdin: text.optional().meta(MULTILINE).describe('Standard input of run. May contain secrets.'),
  probe_stdin: text
    .optional()
    .meta(MULTILINE)
    .describe('Standard input of probe. May contain secrets.'),
  timeout: durationText(1_000, DAY_MS)
    .optional()
    .describe('Time limit of run, up to 1d. Default: 10m. A probe gets at most 30s.'),
});

type Wanted = z.output<typeof keys>;

const parameters = keys.superRefine((given, context) => {
  const refuse = (key: keyof Wanted, message: string): void =>
    context.addIssue({ code: 'custom', path: [key], message });
  if ((given.creates ?? given.probe ?? given.once_per_zone) === undefined)
    refuse('run', 'expected creates, probe or once_per_zone too, to decide when it runs');
  if (!given.present && given.creates === undefined) refuse('present', 'expected creates too');
  for (const key of ['probe_exit_code', 'probe_output', 'probe_stdin'] as const)
    if (given[key] !== undefined && given.probe === undefined) refuse(key, 'expected probe too');
});

export const command = defineRuleType({
  name: 'command',
  summary:
    'Runs an allowlisted command, guarded by a file, a probe or a record of the zone. Audits run only the probe.',
  proof:
    'Every guard that the rule has is met: the probe has just succeeded; the path in creates exists, or is absent with present: false (a symlink is not followed); the zone has a record of a successful run for the value of once_per_zone. Only a probe shows that the effect remains.',
  parameters,
  reserves: ({ creates, present }) => (present ? creates : undefined),
  manages: ({ creates, present }) =>
    creates === undefined ? [] : presenceClaims(creates, present),
  async inspect(wanted, machine, guards) {
    if (wanted.once_per_zone === undefined) return hostFinding(wanted, machine, guards);
    const run = await required(guards).zoneRun(wanted.once_per_zone);
    if (run === undefined) return hostFinding(wanted, machine, guards);
    return zoneFinding(wanted, run, machine, required(guards));
  },
});

/** The probe of a `command` rule's item, if it has one. */
export function probeOf(item: unknown): AuthoredCommand | undefined {
  const wanted = item as Wanted;
  return wanted.probe && withContext(wanted.probe, wanted.probe_stdin, wanted);
}

/** By the file and the probe. */
async function hostFinding(
  wanted: Wanted,
  machine: MachineView,
  guards: CommandGuards | undefined,
): Promise<Finding> {
  const probed = await probeFinding(wanted, guards);
  if (probed.hold !== undefined) return probed;
  const differences = [...(await fileDifferences(wanted, machine)), ...probed.differences];
  return differences.length === 0 ? probed : { differences, changes: [changeOf(wanted, guards)] };
}

async function fileDifferences(
  { creates, present }: Wanted,
  { files }: MachineView,
): Promise<Difference[]> {
  if (creates === undefined) return [];
  const isThere = (await files.facts(creates)) !== undefined;
  const is = (yes: boolean) => (yes ? 'a file' : 'nothing');
  return isThere === present ? [] : [{ what: creates, expected: is(present), found: is(isThere) }];
}

/** It never quotes standard output, which may be private data. */
async function probeFinding(wanted: Wanted, guards: CommandGuards | undefined): Promise<Finding> {
  const probe = probeOf(wanted);
  if (probe === undefined) return COMPLIANT;
  const result = await required(guards).probe(probe, Math.min(timeoutOf(wanted), PROBE_MS_MAX));
  if (result.is === 'undeployed')
    return doubtfulFinding(
      `a preview does not run a new or changed probe; if it fails after the deployment, the rule runs ${wanted.run.join(' ')}`,
    );
  if (result.is !== 'ended') return refusedFinding(wanted, probe, result.is, required(guards));
  const { probe_exit_code: code = 0, probe_output: output } = wanted;
  const differs = (expected: string, found: string): Finding => ({
    differences: [{ what: `probe ${probe.words[0]}`, expected, found }],
    changes: [],
  });
  if (result.code !== code)
    return differs(
      `exit code ${code}`,
      `exit code ${result.code}${result.error && ` (${result.error})`}`,
    );
  const found = result.stdout.trim();
  if (output === undefined || found === output.trim()) return COMPLIANT;
  return differs(`the output ${JSON.stringify(output.trim())}`, found ? 'other output' : 'none');
}

function refusedFinding(
  wanted: Wanted,
  probe: AuthoredCommand,
  refusal: 'unlisted' | 'confined',
  guards: CommandGuards,
): Finding {
  const changes = guards.isEnforced ? [changeOf(wanted, guards)] : [];
  const problem =
    refusal === 'confined'
      ? `the probe cannot run as ${wanted.user}, because the agent's sandbox forbids changing user until the host allows command rules`
      : 'the probe is not in the allowlist';
  const needsType = refusal === 'confined' || guards.isEnforced;
  const fix = needsType ? allowCommand('command', changes, [], probe) : allowProbe(probe);
  return heldFinding('allowlist', 'unknown', `${problem}; run ${fix}`);
}

async function zoneFinding(
  wanted: Wanted,
  run: ZoneRun,
  machine: MachineView,
  guards: CommandGuards,
): Promise<Finding> {
  const what = `the run for ${wanted.once_per_zone}`;
  const changes = [{ ...changeOf(wanted, guards), zoneRun: run.key }];
  const due = { differences: [{ what, expected: 'completed', found: 'not completed' }], changes };
  if (run.is === 'running')
    return heldFinding('pending', 'unknown', `waiting for ${what} on ${run.host}`);
  const ended = (state: EndedRun): Finding =>
    run.isRetried ? due : { ...endedFinding(what, state, guards.rule), changes };
  if (run.is === 'failed' || run.is === 'lost') return ended(run);
  // A guard can be met by a run that has failed or not ended, which only the zone knows.
  if (run.is === 'unavailable') return heldFinding(run.code, 'unknown', run.reason);
  const host = await hostFinding(wanted, machine, guards);
  const isGuarded = (wanted.creates ?? wanted.probe) !== undefined;
  if (isGuarded && host.differences.length === 0) return host;
  if (run.is === 'moved') return ended(run);
  if (run.is === 'open') return isGuarded ? { ...host, changes } : due;
  // The later rules waited only for the run, and one of them may start what the probe needs.
  return deferredFinding(
    host.differences,
    `${what} has already succeeded in this zone; to run it again, change once_per_zone`,
  );
}

type EndedRun = Extract<ZoneRun, { is: 'failed' | 'lost' | 'moved' }>;

/** The remedy comes first, because a report cuts long output. */
function endedFinding(what: string, run: EndedRun, rule: string): Finding {
  if (run.is === 'moved') {
    const text = `${what} was started in this host's former zone ${run.zone}, and this zone has no record of it; to run it here too, run ${retryCommand(rule)}`;
    return heldFinding('failed', 'unknown', text);
  }
  const { is, host, reason } = run;
  const retry = retryAdvice(rule);
  if (is === 'failed')
    return heldFinding(
      'failed',
      'error',
      `${what} failed on ${host}; ${retry}${reason && `; ${reason}`}`,
    );
  const text = `${what} on ${host} has no result, because that agent stopped or is unreachable; check that it has ended, and what it did; ${retry}`;
  return heldFinding('failed', 'unknown', text);
}

/** @param rule a step's key */
export function retryAdvice(rule: string): string {
  return `to repeat it, run ${retryCommand(rule)} (after a rollback, first deploy this value again without waves)`;
}

function retryCommand(rule: string): string {
  const at = rule.indexOf(': ');
  return `opsbro compliance launch ${rule.slice(0, at)} --retry ${pasteQuote(rule.slice(at + 2))}`;
}

function changeOf(wanted: Wanted, guards: CommandGuards | undefined): CommandChange {
  const { run, stdin, creates, probe, once_per_zone } = wanted;
  return {
    is: 'command',
    object: creates ?? `the effect of ${required(guards).rule}`,
    ...withContext(run, stdin, wanted),
    timeoutMs: timeoutOf(wanted),
    isFree: true,
    ...(probe !== undefined && once_per_zone === undefined && { isProbed: true }),
    ...unknownEffect(run),
  };
}

function withContext(
  words: readonly string[],
  input: string | undefined,
  { user, directory, environment = {} }: Wanted,
): AuthoredCommand {
  const variables = Object.keys(environment).sort();
  if ((user ?? directory ?? input ?? variables[0]) === undefined) return { words };
  const hasInput = input !== undefined;
  const reveal = () => ({ environment, input });
  return { words, context: { user, directory, variables, hasInput, reveal } };
}

function timeoutOf({ timeout }: Wanted): number {
  return timeout === undefined ? COMMAND_MS : durationMs(timeout);
}

function required(guards: CommandGuards | undefined): CommandGuards {
  if (guards !== undefined) return guards;
  throw new AppError('INVALID', 'probe and once_per_zone are available only in a rule');
}
