import { REPORT_LIMITS, type Report } from '@/common/protocol/report';
import {
  SECTION_NAMES,
  SECTIONS,
  type SectionItems,
  type SectionLists,
  type SectionName,
} from '@/common/protocol/report-sections';
import { packFrame } from '@/common/protocol/sample-frame';

/** A report is closed once its text reaches this length, so that it stays a small message. */
const TEXT_LENGTH_MAX = 256 * 1024;

interface DraftFrame {
  readonly slots: number[];
  readonly values: number[];
}

/** The samples and items that arrived since the last report was closed. */
export class ReportDraft {
  readonly #frames = new Map<number, DraftFrame>();
  readonly #sections = new Map<SectionName, Map<string | number, unknown>>();
  #sampleCount = 0;
  #textLength = 0;
  #hasFullSection = false;

  get isEmpty(): boolean {
    return this.#sampleCount === 0 && this.#sections.size === 0;
  }

  /** A limit is reached: close the draft before adding to it. */
  get isFull(): boolean {
    return (
      this.#hasFullSection ||
      this.#sampleCount >= REPORT_LIMITS.samples ||
      this.#frames.size >= REPORT_LIMITS.frames ||
      this.#textLength >= TEXT_LENGTH_MAX
    );
  }

  /** Whether all of these can be added before a limit of their section is reached. */
  hasRoom<Name extends SectionName>(name: Name, items: readonly SectionItems[Name][]): boolean {
    const { textLength, limit } = SECTIONS[name];
    const length = items.reduce((sum, item) => sum + (textLength?.(item) ?? 0), this.#textLength);
    return (
      length <= TEXT_LENGTH_MAX && (this.#sections.get(name)?.size ?? 0) + items.length <= limit
    );
  }

  /** Samples with the same timestamp share a frame. */
  sample(atMs: number, slot: number, value: number): void {
    const frame = this.#frames.get(atMs) ?? { slots: [], values: [] };
    this.#frames.set(atMs, frame);
    frame.slots.push(slot);
    frame.values.push(value);
    this.#sampleCount += 1;
  }

  add<Name extends SectionName>(name: Name, item: SectionItems[Name]): void {
    const { key, textLength, limit } = SECTIONS[name];
    const items = this.#sections.get(name) ?? new Map<string | number, unknown>();
    this.#sections.set(name, items);
    items.set(key?.(item) ?? items.size, item);
    this.#textLength += textLength?.(item) ?? 0;
    this.#hasFullSection ||= items.size >= limit;
  }

  close(head: Pick<Report, 'epoch' | 'sequence' | 'atMs' | 'appliedRevision'>): Report {
    const lists = SECTION_NAMES.map((name) => [
      name,
      [...(this.#sections.get(name)?.values() ?? [])],
    ]);
    return {
      ...head,
      frames: [...this.#frames].map(([atMs, { slots, values }]) => packFrame(atMs, slots, values)),
      ...(Object.fromEntries(lists) as SectionLists),
    };
  }
}
