import type { LiveSamples, SeriesSelector } from '@/common/metrics/range';
import { createLiveReader, type LiveReader, pick } from './live-samples';
import type { SampleStore, SeriesFrame } from './sample-store';

/** A page that watches some series of a node. */
interface Watch {
  readonly nodeId: string;
  readonly selectors: readonly SeriesSelector[];
  readonly reader: LiveReader;
  /** Series IDs as of one series version; empty before the first lookup. */
  wanted: ReadonlySet<number>;
  version: number;
}

/** Live series subscriptions and their buffers. */
export class SeriesWatches {
  readonly #store: Pick<SampleStore, 'lookup' | 'seriesVersion'>;
  readonly #watches = new Map<string, Set<Watch>>();

  constructor(store: Pick<SampleStore, 'lookup' | 'seriesVersion'>) {
    this.#store = store;
  }

  /** Publishes new frames to a node's watchers. */
  publish(nodeId: string, frames: readonly SeriesFrame[]): void {
    for (const { reader } of this.#watches.get(nodeId) ?? []) reader.put(frames);
  }

  /** Publishes by series, because the frame's node is unknown. */
  publishForeign(frame: SeriesFrame): void {
    for (const ofNode of this.#watches.values()) {
      for (const watch of ofNode) {
        const isWanted = this.#isOutdated(watch) || pick(frame, watch.wanted) !== undefined;
        if (isWanted) watch.reader.put([frame]);
      }
    }
  }

  /** The series that any page watches. */
  async seriesIds(): Promise<number[]> {
    const watches = [...this.#watches.values()].flatMap((ofNode) => [...ofNode]);
    for (const watch of watches) await this.#look(watch);
    return [...new Set(watches.flatMap(({ wanted }) => [...wanted]))];
  }

  /** Streams new samples until `signal` aborts or the reader stops. */
  follow(
    nodeId: string,
    selectors: readonly SeriesSelector[],
    signal: AbortSignal | undefined,
  ): AsyncIterable<LiveSamples> {
    const reader = createLiveReader(signal);
    const watch: Watch = { nodeId, selectors, reader, wanted: new Set(), version: -1 };
    const leave = this.#join(watch);
    signal?.addEventListener('abort', leave, { once: true });
    const samples = this.#read(watch);
    return (async function* () {
      try {
        yield* samples;
      } finally {
        leave();
      }
    })();
  }

  async *#read(watch: Watch): AsyncGenerator<LiveSamples> {
    const { reader } = watch;
    await this.#look(watch);
    for (let frames = await reader.take(); frames !== undefined; frames = await reader.take()) {
      await this.#look(watch);
      for (const frame of frames) {
        const samples = pick(frame, watch.wanted);
        if (samples !== undefined) yield samples;
      }
    }
  }

  async #look(watch: Watch): Promise<void> {
    if (!this.#isOutdated(watch)) return;
    watch.version = this.#store.seriesVersion(watch.nodeId);
    watch.wanted = new Set(await this.#store.lookup(watch.nodeId, watch.selectors));
  }

  /** Whether the node has new series since the last lookup. */
  #isOutdated({ nodeId, version }: Watch): boolean {
    return version !== this.#store.seriesVersion(nodeId);
  }

  #join(watch: Watch): () => void {
    const { nodeId } = watch;
    const ofNode = this.#watches.get(nodeId) ?? new Set();
    this.#watches.set(nodeId, ofNode.add(watch));
    return () => {
      ofNode.delete(watch);
      if (ofNode.size === 0 && this.#watches.get(nodeId) === ofNode) this.#watches.delete(nodeId);
    };
  }
}
