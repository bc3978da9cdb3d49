import type { ZoneRun } from '../applying/zone-runs';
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
    zoneRun: (value) =>
      zoneRuns.inspect([ruleIdentity(step), step.resolved?.names?.[item] ?? '', value], step),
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

/** A rule that is inserted above an unnamed one must not get its record. */
function ruleIdentity({ key, file, rule }: Step): string {
  if (!DEFAULT_NAME.test(rule.definition.name)) return key;
  const commands = rule.environments.map(({ parameters }) => parameters.written?.parameters.run);
  return `${file.key} ${JSON.stringify(commands)}`;
}
