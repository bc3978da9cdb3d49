import type { PackLevel } from '@/common/base/pack';
import type { Collector, CollectorParameters } from './define-collector';

/** A collector loaded from a pack, or its load error. */
export type PackedCollector = ReadyCollector | BrokenCollector;

export interface ReadyCollector {
  readonly kind: 'ready';
  readonly pack: string;
  readonly collector: Collector;
  readonly parameters: CollectorParameters;
  /** The path of its file. */
  readonly path: string;
  readonly level: PackLevel;
  /** Changes when the file does. */
  readonly fingerprint: string;
  /** The current file's error, while the previous version keeps running. */
  readonly fault?: string;
}

export interface BrokenCollector {
  readonly kind: 'broken';
  readonly pack: string;
  readonly name: string;
  /** The error and its location. */
  readonly reason: string;
  readonly fix: string;
}
