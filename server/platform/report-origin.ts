/** Identifies the source report, to order incoming data against stored data. */
export interface Origin {
  readonly nodeId: string;
  /** The agent's time, for display only, because its clock can go back. */
  readonly atMs: number;
  readonly epoch: string;
  readonly sequence: number;
  /** The agent's current epoch, which is newer than any other regardless of its name. */
  readonly currentEpoch: string;
}

/** SQL for the columns that identify a row's report. */
export interface OriginColumns {
  readonly epoch: string;
  readonly sequence: string;
}

/** SQL for the incoming report. */
export interface IncomingSql extends OriginColumns {
  /** The current epoch of one node, or `ANY` of several. Epoch names are unique across nodes. */
  readonly current: string;
}

/** The columns of an `Origin` in a JSON record set. */
export const ORIGIN_COLUMNS = '"nodeId" text, epoch text, sequence int8, "currentEpoch" text';

/** A row with `ORIGIN_COLUMNS` that is aliased as `incoming`. */
export const INCOMING: IncomingSql = {
  epoch: 'incoming.epoch',
  sequence: 'incoming.sequence',
  current: 'incoming."currentEpoch"',
};

/** A JSON object of current epochs by node, for `ON CONFLICT`, which sees only stored columns. */
export function currentEpochs(reports: readonly { readonly origin: Origin }[]): string {
  return JSON.stringify(
    Object.fromEntries(reports.map(({ origin }) => [origin.nodeId, origin.currentEpoch])),
  );
}

/**
 * SQL for whether incoming data is newer than the row. Within an epoch, the sequence decides. The
 * current epoch beats all others, which are compared by their chronologically sorting names.
 */
export function isNewer({ epoch, sequence }: OriginColumns, incoming: IncomingSql): string {
  return `CASE
    WHEN ${epoch} = ${incoming.epoch} THEN ${sequence} < ${incoming.sequence}
    WHEN ${epoch} = ${incoming.current} THEN false
    ELSE ${incoming.epoch} = ${incoming.current} OR ${epoch} < ${incoming.epoch}
  END`;
}
