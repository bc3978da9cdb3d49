/** The amount and time range of lost data. */
export interface Loss {
  readonly samples: number;
  /** Entire reports lost, with unknown content. */
  readonly reports: number;
  readonly fromMs: number;
  readonly toMs: number;
}

export function addLoss(a: Loss | null, b: Loss | null): Loss | null {
  if (a === null || b === null) return a ?? b;
  return {
    samples: a.samples + b.samples,
    reports: a.reports + b.reports,
    fromMs: Math.min(a.fromMs, b.fromMs),
    toMs: Math.max(a.toMs, b.toMs),
  };
}

/** Timeline text, which follows the node's name. */
export function describeLoss({ samples, reports, fromMs, toMs }: Loss): string {
  const parts: string[] = [];
  if (samples > 0) parts.push(`${samples} ${samples === 1 ? 'sample' : 'samples'}`);
  if (reports > 0) parts.push(`${reports} stored ${reports === 1 ? 'report' : 'reports'}`);
  const range = `${new Date(fromMs).toISOString()} and ${new Date(toMs).toISOString()}`;
  return `lost ${parts.join(' and ')} between ${range}: the outbox was full, they were too old, or the disk failed`;
}

/** Describes the loss of reports that the server had acknowledged. */
export function describeMissing(reports: number): string {
  const many = reports === 1 ? 'a report' : `${reports} reports`;
  return `had delivered ${many} that the server lost when it was restored from an earlier backup`;
}
