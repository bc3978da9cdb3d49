import { grouped } from '@/common/base/grouped';
import type { NamedNode } from '@/common/compliance/access/access-removal';
import type { PackDraft } from '@/common/packs/pack-revision';
import type { Sql } from '@/server/db/database';
import type { RevisionService } from '../revision-service';
import { findNodesLacking } from '../status/old-agent-queries';

/** An enforced rule that would restore the access, and that the removal overrides. */
export interface OverriddenRule {
  /** Its file, such as `shop.admins`. */
  readonly rules: string;
  readonly rule: string;
  readonly nodes: readonly NamedNode[];
}

export interface RemovalOverrides {
  readonly overridden: readonly OverriddenRule[];
  /** Nodes that could not name their rules. The removal overrides those too. */
  readonly silent: readonly NamedNode[];
  /** Nodes whose agent is too old to let the removal override a rule. */
  readonly outdated: readonly NamedNode[];
}

/**
 * Asks the nodes, because a rule's account and keys can depend on their parameters and groups.
 * @param removals the rule files of the removal
 */
export async function findOverrides(
  { database, revisions }: { database: Sql; revisions: Pick<RevisionService, 'askNodes'> },
  draft: PackDraft,
  removals: readonly string[],
): Promise<RemovalOverrides> {
  const { answers, silent } = await revisions.askNodes(draft);
  const named = ({ nodeId: id, name }: { nodeId: string; name: string }) => ({ id, name });
  const found = answers.flatMap(({ nodes, preview }) =>
    preview.rules
      .filter(({ overriddenBy = [] }) => overriddenBy.some((id) => removals.includes(id)))
      .map(({ rules, rule }) => ({ rules, rule, nodes: nodes.map(named) })),
  );
  const byRule = grouped(found, ({ rules, rule }) => `${rules}: ${rule}`);
  const failed = answers.flatMap(({ nodes, preview }) => (preview.faults.length > 0 ? nodes : []));
  return {
    overridden: [...byRule.values()].flatMap(([first, ...rest]) =>
      first ? { ...first, nodes: [first, ...rest].flatMap(({ nodes }) => nodes) } : [],
    ),
    silent: [...silent, ...failed].map(named),
    outdated: await findNodesLacking(database, draft.scope, { has: [], lacks: 'declared-rules' }),
  };
}
