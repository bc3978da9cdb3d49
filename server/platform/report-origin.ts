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

/** `$1` to `$4` of a statement that uses `isNewer`. */
export function placeOf({ nodeId, epoch, sequence, currentEpoch }: Origin) {
  return [nodeId, epoch, sequence, currentEpoch] as const;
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

const ONE_REPORT: IncomingSql = { epoch: '$2', sequence: '$3', current: '$4' };

/**
 * SQL for whether incoming data is newer than the row. Within an epoch, the sequence decides. The
 * current epoch beats all others, which are compared by their chronologically sorting names.
 */
export function isNewer({ epoch, sequence }: OriginColumns, incoming = ONE_REPORT): string {
  return `CASE
    WHEN ${epoch} = ${incoming.epoch} THEN ${sequence} < ${incoming.sequence}
    WHEN ${epoch} = ${incoming.current} THEN false
    ELSE ${incoming.epoch} = ${incoming.current} OR ${epoch} < ${incoming.epoch}
  END`;
}
