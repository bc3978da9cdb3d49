import { AppError } from '@/common/base/errors';
import type { ZoneRun } from '../applying/zone-runs';
import { type CompiledRule, runsOncePerZone } from '../definitions/compiled-rules';
import { secretValues } from '../definitions/rule-secrets';
import type { ProbeResult } from '../inspection/command-probes';
import type { AuthoredCommand } from './change';
import type { PassDeps } from './pass-deps';
import type { Step } from './step';

/** What the inspection of a `command` rule needs beyond the host's files. */
export interface CommandGuards {
  /** The rule's file and name. */
  readonly rule: string;
  readonly isEnforced: boolean;
  /** @throws {AppError} if the probe has no result */
  probe(probe: AuthoredCommand, timeoutMs: number): Promise<ProbeResult>;
  /** The zone's run for this value; `undefined` while this step verifies its own run. */
  zoneRun(value: string): Promise<ZoneRun | undefined>;
}

/** The name that a rule gets from its position among the unnamed ones. */
const DEFAULT_NAME = /^command(?: \d+)?$/;

export function commandGuards(step: Step, item: number, deps: PassDeps): CommandGuards {
  const { probes, deployedProbes, zoneRuns } = deps;
  return {
    rule: step.key,
    isEnforced: step.isEnforced,
    probe: (probe, timeoutMs) =>
      probes.run({
        ...probe,
        timeoutMs,
        isUndeployed: deployedProbes?.has(probeIdentity(step, probe)) === false,
        secrets: secretValues(step.file.pack),
      }),
    zoneRun: (value) => zoneRuns.inspect([ruleIdentity(step), itemName(step, item), value], step),
  };
}

/**
 * Equal for two probes that do the same. It includes where secrets go, so that a preview cannot
 * test whether a text is the secret.
 */
export function probeIdentity({ secrets }: Step, { words, context }: AuthoredCommand): string {
  const { environment = {}, input } = context?.reveal() ?? {};
  const variables = Object.entries(environment).sort();
  return JSON.stringify([
    ...[words, context?.user, context?.directory, variables, input],
    secrets.probeInsertions,
  ]);
}

/**
 * A rule that is inserted above an unnamed one must not get its record.
 * @throws {AppError} INVALID if two rules would share a record
 */
function ruleIdentity({ key, file, rule }: Step): string {
  if (!DEFAULT_NAME.test(rule.definition.name)) return key;
  const commands = commandsOf(rule);
  const same = file.compiled.rules
    .filter((each) => runsOncePerZone(each) && DEFAULT_NAME.test(each.definition.name))
    .filter((each) => commandsOf(each) === commands);
  if (same.length <= 1) return `${file.key} ${commands}`;
  const message =
    'another rule with once_per_zone has the same run and no name; give the newer rule a name';
  throw new AppError('INVALID', message);
}

function commandsOf({ environments }: CompiledRule): string {
  return JSON.stringify(environments.map(({ parameters }) => parameters.written?.parameters.run));
}

/** @throws {AppError} INVALID if two items would share a record */
function itemName({ resolved }: Step, item: number): string {
  const names = resolved?.names ?? [];
  const name = names[item] ?? '';
  if (names.indexOf(name) === names.lastIndexOf(name)) return name;
  const message = `for_each: two items are named ${name}; once_per_zone needs a different name for each`;
  throw new AppError('INVALID', message);
}
