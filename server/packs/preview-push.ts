import { AppError, messageOf } from '@/common/base/errors';
import { withoutMonitors } from '@/common/monitoring/monitor-path';
import {
  type FleetPreview,
  isNoChange,
  type PackPreview,
  packPreview,
} from '@/common/packs/pack-preview';
import type { PackDraft, PackNodeRow } from '@/common/packs/pack-revision';
import type { RequestService } from '@/server/platform/requests/request-service';

type Node = Pick<PackNodeRow, 'nodeId' | 'name'>;

/** Maximum concurrent agent requests, leaving capacity for other callers. */
const PARALLEL_MAX = 50;
/** Agent frames are limited to a megabyte, and a character may need three bytes. */
const TEXT_LENGTH_MAX = 250_000;

/**
 * Asks each node what a draft would change. Unresponsive nodes are distinguished from unchanged
 * ones.
 * @throws {AppError} INVALID for a draft too large to send
 */
export async function previewPush(
  whole: PackDraft,
  nodes: readonly Node[],
  { ask }: RequestService,
): Promise<FleetPreview> {
  const draft = { ...whole, changes: withoutMonitors(whole.changes) };
  const length = draft.changes.reduce((sum, { text }) => sum + (text?.length ?? 0), 0);
  if (length > TEXT_LENGTH_MAX) {
    const message = `The changed files have ${length} characters, and the preview limit is ${TEXT_LENGTH_MAX}. Preview fewer files at once.`;
    throw new AppError('INVALID', message);
  }
  const answers = new Map<string, { nodes: Node[]; preview: PackPreview }>();
  const silent: (Node & { reason: string })[] = [];
  const waiting = [...nodes];
  async function work(): Promise<void> {
    for (let node = waiting.shift(); node !== undefined; node = waiting.shift()) {
      const { nodeId, name } = node;
      try {
        const response = await ask(nodeId, { ask: 'preview-packs', ...draft });
        const preview = packPreview.parse(response);
        const key = JSON.stringify(preview);
        const same = answers.get(key) ?? { nodes: [], preview };
        same.nodes.push({ nodeId, name });
        answers.set(key, same);
      } catch (error) {
        const isExpected = AppError.is(error);
        const reason = isExpected ? messageOf(error) : 'The agent returned an invalid response.';
        silent.push({ nodeId, name, reason });
      }
    }
  }
  await Promise.all(Array.from({ length: PARALLEL_MAX }, work));
  const place = ({ preview, nodes: same }: { nodes: Node[]; preview: PackPreview }) =>
    isNoChange(preview) ? Number.POSITIVE_INFINITY : -same.length;
  return { answers: [...answers.values()].sort((a, b) => place(a) - place(b)), silent };
}
