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

export interface PreviewOptions {
  /** Replaces the draft for the nodes that run these revisions. */
  readonly earlier?: ReadonlyMap<number, PackDraft>;
  /** No result may depend on a private file. A node that cannot ensure this is not asked. */
  readonly isRestricted?: boolean;
}

/** Maximum concurrent agent requests, leaving capacity for other callers. */
export const PARALLEL_MAX = 50;
/** Agent frames are limited to a megabyte, and a character may need three bytes. */
export const TEXT_LENGTH_MAX = 250_000;

const MANIFEST = /^[^/]+\/pack(?:age)?\.ya?ml$/;

/**
 * Keeps the manifest of a pack that the draft removes entirely. An agent's preview leaves the
 * empty directory behind, and would report it as an override of a missing pack.
 * @param present the paths of the scope's files
 */
export function keepingManifests(draft: PackDraft, present: readonly string[]): PackDraft {
  const texts = new Map(draft.changes.map(({ path, text }) => [path, text]));
  const left = [...present, ...texts.keys()].filter((path) => texts.get(path) !== null);
  const packOf = ({ path }: { readonly path: string }) => path.split('/', 1)[0];
  const packs = new Set(withoutMonitors(left.map((path) => ({ path }))).map(packOf));
  const changes = draft.changes.filter((one) => !MANIFEST.test(one.path) || packs.has(packOf(one)));
  return { ...draft, changes };
}

/**
 * Asks each node what a draft would change. Unresponsive nodes are distinguished from unchanged
 * ones.
 */
export async function previewPush(
  { scope, base, changes }: PackDraft,
  nodes: readonly (Node & Pick<PackNodeRow, 'revision'>)[],
  { ask }: RequestService,
  { earlier = new Map(), isRestricted }: PreviewOptions = {},
): Promise<Pick<FleetPreview, 'answers' | 'silent'>> {
  const draft = { scope, base, changes: withoutMonitors(changes) };
  const length = draft.changes.reduce((sum, { text }) => sum + (text?.length ?? 0), 0);
  if (length > TEXT_LENGTH_MAX) {
    const reason = `The changed files have ${length} characters, and a node can preview ${TEXT_LENGTH_MAX}. Preview fewer files at once.`;
    return { answers: [], silent: nodes.map(({ nodeId, name }) => ({ nodeId, name, reason })) };
  }
  const answers = new Map<string, { nodes: Node[]; preview: PackPreview }>();
  const silent: (Node & { reason: string })[] = [];
  const request = isRestricted ? 'preview-restricted' : 'preview-packs';
  const waiting = [...nodes];
  async function work(): Promise<void> {
    for (let node = waiting.shift(); node !== undefined; node = waiting.shift()) {
      const { nodeId, name } = node;
      try {
        const own = earlier.get(node.revision) ?? draft;
        const asked = { ...own, changes: withoutMonitors(own.changes) };
        const response = await ask(nodeId, { ask: request, ...asked });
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
