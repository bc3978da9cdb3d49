import { AppError } from '@/common/base/errors';
import { isRuleFile, parseRuleFile, type RuleGroup } from '@/common/metrics/rules/rule-file';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import type { Sql } from '@/server/db/database';
import { findRevision, findTexts } from '@/server/packs/revision-store';
import { revisionFor } from '@/server/packs/rollouts/rollout-store';

export interface DeployedGroup extends RuleGroup {
  /** Why the file cannot be parsed. The group is then a placeholder with one failing rule. */
  readonly error?: string;
}

/** The rule groups of the global revision. During a rollout, that is the previous revision. */
export class DeployedRules {
  readonly #sql: Sql;
  #revision = 0;
  #groups: readonly DeployedGroup[] = [];

  constructor(sql: Sql) {
    this.#sql = sql;
  }

  async groups(): Promise<readonly DeployedGroup[]> {
    const { revision } = await revisionFor(this.#sql, GLOBAL_SCOPE, '');
    if (revision === this.#revision) return this.#groups;
    const stored = await findRevision(this.#sql, GLOBAL_SCOPE, revision);
    const files = (stored?.files ?? []).filter(({ path }) => isRuleFile(path));
    const hashes = files.map(({ sha256 }) => sha256);
    const texts = await findTexts(this.#sql, hashes);
    this.#groups = files.flatMap(({ path, sha256 }) => groupsOf(path, texts.get(sha256) ?? ''));
    this.#revision = revision;
    return this.#groups;
  }
}

/** Pushes are validated, but a revision from before rule files existed can hold any YAML here. */
function groupsOf(file: string, text: string): DeployedGroup[] {
  try {
    return parseRuleFile(file, text);
  } catch (error) {
    if (!AppError.is(error)) throw error;
    const times = { forMs: 0, keepFiringForMs: 0 };
    const rule = { type: 'alerting', name: file, query: '', labels: {}, annotations: {} } as const;
    const group = { file, name: file, intervalMs: 60_000, queryOffsetMs: 0, limit: 0 };
    return [{ ...group, rules: [{ ...rule, ...times }], error: error.message }];
  }
}
