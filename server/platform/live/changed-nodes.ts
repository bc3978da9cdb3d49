import type { Clock } from '@/common/base/clock';
import type { Bus, LiveEvent } from './bus';

/** Batches changes, so that a busy fleet produces one message instead of one per node. */
const BATCH_DELAY_MS = 500;

interface ChangedNodesDeps {
  readonly bus: Bus;
  readonly clock: Clock;
}

type NodeKind = Extract<LiveEvent, { nodeId: string }>['kind'];

/** Streams nodes with events of this kind, optionally filtered, so that subscribers can refetch. */
export function changedNodes({ bus, clock }: ChangedNodesDeps, kind: NodeKind) {
  const wait = () => new Promise<void>((resolve) => clock.after(BATCH_DELAY_MS, resolve));
  return async function* watch(
    nodeIds: readonly string[] | undefined,
    signal: AbortSignal | undefined,
  ): AsyncGenerator<readonly string[], void> {
    const wanted = nodeIds === undefined ? undefined : new Set(nodeIds);
    for await (const events of bus.follow(kind, signal)) {
      const changed = events.map(({ nodeId }) => nodeId);
      const shown = changed.filter((id) => wanted === undefined || wanted.has(id));
      if (shown.length === 0) continue;
      yield shown;
      await wait();
    }
  };
}
