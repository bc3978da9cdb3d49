import type { Json } from '@/common/base/json';
import { ChunkError } from '@/common/metrics/series/bit-stream';
import { decodeChunk } from '@/common/metrics/series/chunk-codec';
import {
  reportedChunks,
  type StoredQuery,
  type StoredSamples,
} from '@/common/metrics/stored-samples';
import { parseResponse } from '@/server/platform/requests/parse-response';
import type { RequestNode } from '@/server/platform/requests/request-service';

/**
 * Requests the last day's raw samples from a node's local store, including any that never reached
 * the server.
 * @throws {AppError} if the node request fails
 */
export async function requestNodeSamples(
  ask: RequestNode,
  nodeId: string,
  query: StoredQuery,
): Promise<StoredSamples[]> {
  return parseResponse(await ask(nodeId, { ask: 'samples', ...query }), readChunks);
}

function readChunks(answer: Json): StoredSamples[] | undefined {
  try {
    return reportedChunks.safeParse(answer).data?.map(({ metric, labels, chunk }) => {
      const { times, values } = decodeChunk(Buffer.from(chunk, 'base64'));
      const samples = Array.from(times, (time, at) => [time, values[at] as number] as const);
      return { metric, labels, samples };
    });
  } catch (error) {
    if (error instanceof ChunkError) return undefined;
    throw error;
  }
}
