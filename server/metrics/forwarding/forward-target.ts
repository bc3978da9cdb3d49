import type { Labels } from '@/common/base/metric';

/** A sample named for an external store. */
export interface ForwardedSample {
  /** The PromQL labels: `__name__`, `node` and the series' own. */
  readonly labels: Labels;
  /** `web.loadaverage.load1` */
  readonly path: string;
  readonly atMs: number;
  readonly value: number;
}

/** `later` requests a retry; `refused` is permanent. */
export type ForwardEnd =
  { readonly is: 'taken' } | { readonly is: 'later' | 'refused'; readonly reason: string };

/** An external sample store. */
export interface ForwardTarget {
  /** The host and port, which are safe to display and log. */
  readonly name: string;
  /** Never rejects. */
  send(samples: readonly ForwardedSample[]): Promise<ForwardEnd>;
  close(): void;
}
