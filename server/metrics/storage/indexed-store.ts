import type { SeriesSelector } from '@/common/metrics/range';
import type { ByteMap } from './byte-map';
import { packFrames } from './journal-row';
import { DEFAULT_RETENTION } from './retention';
import { SampleIntake } from './sample-intake';
import type { PreparedAppend, SampleStore, SampleStoreDeps, SeriesFrame } from './sample-store';
import { SeriesIndex } from './series-index';

/** The series index and sample validation, which every `SampleStore` has. */
export abstract class IndexedStore {
  protected readonly index: SeriesIndex;
  protected readonly intake: SampleIntake;

  constructor({ database, clock, retention = DEFAULT_RETENTION }: Omit<SampleStoreDeps, 'log'>) {
    this.index = new SeriesIndex(database, clock);
    this.intake = new SampleIntake(clock, retention.samples.ageMsMax);
  }

  resolve(...wanted: Parameters<SampleStore['resolve']>): Promise<number[]> {
    return this.index.resolve(...wanted);
  }

  resolveAll(...wanted: Parameters<SampleStore['resolveAll']>): Promise<number[][]> {
    return this.index.resolveAll(...wanted);
  }

  signs(nodeId: string): Map<string, number> {
    return this.index.signs(nodeId);
  }

  byteSigns(nodeId: string): ByteMap {
    return this.index.byteSigns(nodeId);
  }

  prepare(frames: readonly SeriesFrame[]): PreparedAppend {
    const { frames: admitted, refused } = this.intake.admit(frames);
    let samples = 0;
    for (const { seriesIds } of admitted) samples += seriesIds.length;
    return { samples, refused, frames: admitted, bytes: packFrames(admitted) };
  }

  async lookup(nodeId: string, selectors: readonly SeriesSelector[]): Promise<number[]> {
    return (await this.index.find(nodeId, selectors)).map(({ id }) => id);
  }

  seriesVersion(nodeId: string): number {
    return this.index.version(nodeId);
  }

  forget(nodeId: string): void {
    this.index.forget(nodeId);
  }
}
