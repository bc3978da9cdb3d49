import type { Labels } from '@/common/base/metric';

/** A sample as another store knows it. */
export interface ForwardedSample {
  /** As PromQL has them here: `__name__`, `node`, and those of the series. */
  readonly labels: Labels;
  /** `web.loadaverage.load1` */
  readonly path: string;
  readonly atMs: number;
  readonly value: number;
}

/** `later`: the same is to be sent again. `refused`: it would be refused again. */
export type ForwardEnd =
  | { readonly is: 'taken' }
  | { readonly is: 'later' | 'refused'; readonly reason: string };

/** An external sample store. */
export interface ForwardTarget {
  /** Host and port: what may be shown and logged of its address. */
  readonly name: string;
  /** Never rejects. */
  send(samples: readonly ForwardedSample[]): Promise<ForwardEnd>;
  close(): void;
}
