import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { GroupStore } from '@/agent/monitoring/detection/group-store';
import { StoredState } from '@/agent/platform/stored-state';
import { DesiredStore } from '@/agent/uplink/desired-store';
import type { Log } from '@/common/base/log';
import type { RuleResult } from '@/common/compliance/compliance';
import type { RuleStateStore } from '../rule-state-store';
import type { CompiledRule, CompiledRules } from './compiled-rules';

const dormantRule = z.object({
  rules: z.string(),
  rule: z.string(),
  version: z.string(),
  /** A condition that was false. The rule is dormant only if it names a join token's group. */
  condition: z.string().optional(),
});
type DormantRule = z.output<typeof dormantRule>;

export interface DormantRulesDeps {
  readonly log: Log;
  readonly dataDirectory: string;
  readonly kind: 'compliance' | 'generators';
  readonly memory: Pick<RuleStateStore, 'of'>;
}

/** An agent that has run has at least one of these. */
const STATE_FILES = ['compliance.json', 'generators.json', 'checks.json'];

/**
 * Rules that the previous agent did not run, but that this one would enforce because it reads more
 * files and keys. They only audit until an operator runs or edits them. They are found once, from
 * the results that version 0.1.0 stored.
 */
export class DormantRules {
  readonly #deps: DormantRulesDeps;
  readonly #file: StoredState<DormantRule[]>;
  readonly #hasRunBefore: boolean;
  /** Release 1 did not put a node in the group of its zone. */
  readonly #hadZoneGroup: boolean;
  /** Undefined before the first load on this data directory. */
  #rules: DormantRule[] | undefined;

  constructor(deps: DormantRulesDeps) {
    const { log, dataDirectory, kind } = deps;
    const path = join(dataDirectory, 'compliance', `dormant-${kind}.json`);
    this.#deps = deps;
    this.#file = new StoredState({ log, path, form: z.array(dormantRule) });
    this.#rules = this.#file.read();
    const { memberships } = new GroupStore(join(dataDirectory, 'groups.json'), log).read();
    this.#hadZoneGroup = memberships.some(({ group }) => group.startsWith('zone::'));
    this.#hasRunBefore = STATE_FILES.some((name) => existsSync(join(dataDirectory, name)));
  }

  /** Call with all rule files, before any of them runs. */
  load(files: readonly CompiledRules[]): void {
    const known =
      this.#rules ?? (this.#hasRunBefore ? files.flatMap((file) => this.#find(file)) : []);
    const isEdited = ({ rules, rule, version }: DormantRule): boolean => {
      const file = files.find(({ id }) => id === rules);
      if (file?.definition.mode === 'audit') return true;
      return (
        file?.rules.some((each) => each.definition.name === rule && each.version !== version) ??
        false
      );
    };
    this.#save(known.filter((rule) => !isEdited(rule)));
    for (const { id } of files) {
      if (this.#rules?.some((each) => each.rules === id && this.#isDormant(each)))
        this.#deps.log.warn('rules that were inactive before the upgrade only audit', {
          rules: id,
        });
    }
  }

  /** Why a rule is not enforced; `undefined` unless it is dormant. */
  reason(rules: string, rule: string): string | undefined {
    const isDormant = this.#rules?.some(
      (each) => each.rules === rules && each.rule === rule && this.#isDormant(each),
    );
    return isDormant ? this.#advice(rules) : undefined;
  }

  activate(id: string): void {
    if (this.#rules !== undefined) this.#save(this.#rules.filter(({ rules }) => rules !== id));
  }

  /** Version 0.1.0 ignored the groups of revision 0, which lasts until the node is edited. */
  #isDormant({ condition }: DormantRule): boolean {
    if (condition === undefined) return true;
    const { dataDirectory, log } = this.#deps;
    const { revision, groups } = new DesiredStore(join(dataDirectory, 'desired-state.json'), log)
      .current;
    return revision === 0 && condition.split(/[^\w.:-]+/).some((word) => groups.includes(word));
  }

  #advice(id: string): string {
    const action =
      this.#deps.kind === 'compliance'
        ? `run "opsbro compliance launch ${id}"`
        : 'run it from the dashboard';
    return `not enforced, because it was inactive before the agent upgrade; to enforce it, edit it or ${action}`;
  }

  #find(file: CompiledRules): DormantRule[] {
    if (file.definition.mode === 'audit') return [];
    const stored = this.#deps.memory.of(file.id)?.rules ?? [];
    return file.rules.flatMap((rule) => {
      const found = { rules: file.id, rule: rule.definition.name, version: rule.version };
      if (wasDormant(file, rule, stored, this.#hadZoneGroup)) return [found];
      const condition = failedCondition(stored.find(({ name }) => name === found.rule));
      return condition === undefined ? [] : [{ ...found, condition }];
    });
  }

  #save(rules: DormantRule[]): void {
    if (rules.length !== this.#rules?.length) this.#file.write(rules);
    this.#rules = rules;
  }
}

/** Reads the reason as version 0.1.0 stored it. */
function failedCondition(result: RuleResult | undefined): string | undefined {
  return /^(.*) is not true here$/s.exec(result?.reason ?? '')?.[1];
}

/** A rule whose unchanged condition was false is not dormant: it applies when that becomes true. */
function wasDormant(
  file: CompiledRules,
  rule: CompiledRule,
  stored: readonly RuleResult[],
  hadZoneGroup: boolean,
): boolean {
  const before = stored.find(({ name }) => name === rule.definition.name);
  if (before === undefined) return true;
  if (['compliant', 'fixed', 'drifted'].includes(before.state)) return false;
  if (before.state !== 'not-eligible') return before.version !== rule.version;
  const failed = failedCondition(before);
  if (failed === undefined) return before.version !== rule.version;
  if (failed.includes('zone::') && !hadZoneGroup) return true;
  return ![file.condition?.text, rule.condition?.text].includes(failed);
}
