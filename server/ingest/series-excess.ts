import { SERIES_PER_NODE_MAX } from '../metrics/series-index';
import { type EntryDeps, tellEntry } from './tell-entry';

/** Tells the timeline that a node names more series than are kept of one. */
export async function tellExcess(deps: EntryDeps, nodeId: string): Promise<void> {
  const text = `names series that are not kept, since one node may have ${SERIES_PER_NODE_MAX}, each named in 2,000 bytes: turn off a collector, or drop a label with many or long values`;
  await tellEntry(deps, { kind: 'samples-lost', nodeId, text });
}
