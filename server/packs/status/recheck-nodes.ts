import { AppError, messageOf } from '@/common/base/errors';
import {
  convergenceOf,
  type NodeConvergence,
  outstandingReport,
} from '@/common/packs/node-convergence';
import type { PackNodeRow } from '@/common/packs/pack-revision';
import { bySchema, parseResponse } from '@/server/platform/requests/parse-response';
import type { RequestService } from '@/server/platform/requests/request-service';
import { PARALLEL_MAX } from '../preview-push';

/** Asks the converged nodes to run their rules again, because a host may have drifted since. */
export async function recheckNodes(
  nodes: readonly PackNodeRow[],
  requests: RequestService,
): Promise<PackNodeRow[]> {
  const rows = [...nodes];
  const queue = nodes.entries();
  const work = async (): Promise<void> => {
    for (const [at, node] of queue) {
      if (node.convergence.state === 'converged')
        rows[at] = { ...node, convergence: await recheck(node, requests) };
    }
  };
  await Promise.all(Array.from({ length: PARALLEL_MAX }, work));
  return rows;
}

async function recheck(node: PackNodeRow, requests: RequestService): Promise<NodeConvergence> {
  try {
    const response = await requests.ask(node.nodeId, { ask: 'recheck-rules' });
    const outstanding = parseResponse(response, bySchema(outstandingReport));
    return convergenceOf({ ...node, awaitsWave: false, outstanding });
  } catch (error) {
    // With `answers: none`, the host's owner allows only its own reports.
    if (AppError.is(error) && error.code === 'FORBIDDEN') return node.convergence;
    return { state: 'waiting', code: 'pending', reason: messageOf(error), steps: [] };
  }
}
