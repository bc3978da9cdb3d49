import { grouped } from '@/common/base/grouped';
import { revisionTitle } from '@/common/packs/revision-text';
import { namesText } from '@/common/patching/patch-gaps';
import { revisionSubject } from '@/server/platform/timeline/subjects';
import type { ChangeTools } from './change-rollout';
import { findPendingRollbacks, type PendingRollback } from './pending-rollback-queries';
import { saveRollbackConfirmed } from './rollout-store';

/** Records the rollbacks that nodes have confirmed, because later revisions replace the evidence. */
export async function confirmRollbacks(tools: ChangeTools): Promise<void> {
  const { database, clock, bus, timeline } = tools;
  const pending = await findPendingRollbacks(database, clock.wallMs());
  const confirmed: PendingRollback[] = [];
  for (const node of pending)
    if (node.reason === '' && (await saveRollbackConfirmed(database, node))) confirmed.push(node);
  if (confirmed.length === 0) return;
  bus.publish({ kind: 'alerts', what: 'outside', id: '' });
  const names = (nodes: readonly PendingRollback[]): string =>
    namesText(nodes.map(({ name }) => name));
  for (const [rollout, nodes] of grouped(confirmed, rolloutText)) {
    const rest = pending.filter((node) => node.reason !== '' && rolloutText(node) === rollout);
    const open = rest.length === 0 ? '' : `; rollback not confirmed on ${names(rest)}`;
    const predicate = `was rolled back on ${names(nodes)}${open}`;
    const [{ scope = '', firstRevision = 0 } = {}] = nodes;
    await timeline.record({
      kind: 'configuration-pushed',
      nodeId: null,
      actor: 'server',
      text: `${rollout} ${predicate}`,
      subject: revisionSubject(scope, firstRevision),
      summary: `${revisionTitle(scope, firstRevision)} ${predicate}`,
    });
  }
}

function rolloutText({ scope, revision }: PendingRollback): string {
  return `revision ${revision} of the packs for ${scope}`;
}
