import { z } from 'zod';
import type { Clock } from '@/common/base/clock';
import { machineText } from '@/common/base/machine-text';
import { COLLECTOR_STATES } from '@/common/fleet/collector';
import type { CollectorView } from '@/common/fleet/node';
import type { Bus } from '@/server/platform/live/bus';
import { bySchema, parseResponse } from '@/server/platform/requests/parse-response';
import type { RequestNode } from '@/server/platform/requests/request-service';
import type { CollectorStore } from './collector-store';

export interface CollectorServiceDeps {
  readonly collectors: CollectorStore;
  readonly clock: Clock;
  readonly bus: Bus;
  readonly ask: RequestNode;
}

export type CollectorService = ReturnType<typeof createCollectorService>;

/** The `CollectorDetail` fields used here. */
const ran = z.object({ state: z.enum(COLLECTOR_STATES), reason: machineText(4_096) });

type CollectorRan = z.output<typeof ran>;

/** Agents report unchanged statuses rarely, so an open page requests them this often. */
const REFRESH_MS = 15_000;

export function createCollectorService({ collectors, bus, clock, ask }: CollectorServiceDeps) {
  return {
    list: (nodeId: string): Promise<CollectorView[]> => collectors.list(nodeId),

    /**
     * Runs a scheduled collector now. Its data is reported as usual.
     * @throws {AppError} if the node request fails
     */
    async run(nodeId: string, collector: string): Promise<CollectorRan> {
      const answer = await ask(nodeId, { ask: 'run-collector', collector });
      return parseResponse(answer, bySchema(ran));
    },

    /** Yields all of a node's collectors after each of its reports. */
    async *watch(
      nodeId: string,
      signal: AbortSignal | undefined,
    ): AsyncGenerator<readonly CollectorView[], void> {
      let dueMs = 0;
      const refresh = (): void => {
        if (clock.nowMs() < dueMs) return;
        dueMs = clock.nowMs() + REFRESH_MS;
        // If the agent is offline or older, the stored statuses remain.
        void ask(nodeId, { ask: 'report-collectors' }).catch(() => undefined);
      };
      refresh();
      for await (const _ of bus.follow(
        ['collectors', 'node'],
        signal,
        (event) => event.nodeId === nodeId,
      )) {
        refresh();
        yield await collectors.list(nodeId);
      }
    },
  };
}
