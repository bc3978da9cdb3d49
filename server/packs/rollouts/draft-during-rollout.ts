import { definesRules } from '@/common/packs/change-kind';
import type { PackDraft } from '@/common/packs/pack-revision';
import { isOpen } from '@/common/packs/rollout';
import type { Sql } from '@/server/db/database';
import { changesBetween } from './rollout-impacts';
import { listRollouts } from './rollout-store';

/**
 * A draft for the nodes that an open rollout keeps on an earlier revision, by that revision. It
 * includes the rollout's changes to the same packs, on which it may depend.
 */
export async function draftsDuringRollout(
  sql: Sql,
  draft: PackDraft,
  running: readonly number[],
): Promise<ReadonlyMap<number, PackDraft>> {
  const { scope, changes } = draft;
  const drafts = new Map<number, PackDraft>();
  const [rollout] = await listRollouts(sql, scope, 1);
  if (rollout === undefined || !isOpen(rollout.state) || rollout.revision !== draft.base)
    return drafts;
  const packOf = ({ path }: { readonly path: string }) => path.split('/', 1).join();
  const packs = new Set(changes.map(packOf));
  // Previewing rules needs a permission, which was checked only for the draft's own files.
  const hasRules = changes.some(({ path }) => definesRules(path));
  for (const base of [rollout.base, ...rollout.superseded]) {
    if (!running.includes(base)) continue;
    const earlier = (await changesBetween(sql, scope, base, draft.base)).filter(
      (file) =>
        packs.has(packOf(file)) &&
        (hasRules || !definesRules(file.path)) &&
        !changes.some(({ path }) => path === file.path),
    );
    drafts.set(base, { scope, base, changes: [...earlier, ...changes] });
  }
  return drafts;
}
