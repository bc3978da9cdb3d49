/** The report that something came in, and with it whether it is newer than what is here. */
export interface Origin {
  readonly nodeId: string;
  /** The agent's time, for display only, because its clock can go back. */
  readonly atMs: number;
  readonly epoch: string;
  readonly sequence: number;
  /** The run of the agent that speaks now: newer than any other, whatever its name says. */
  readonly currentEpoch: string;
}

/** `$1` to `$4` of a statement that asks `isNewer`. */
export function placeOf({ nodeId, epoch, sequence, currentEpoch }: Origin) {
  return [nodeId, epoch, sequence, currentEpoch] as const;
}

/** Columns that say from which report a row is, as SQL. */
export interface OriginColumns {
  readonly epoch: string;
  readonly sequence: string;
}

/** What comes in, as SQL. */
export interface IncomingSql extends OriginColumns {
  /** The runs that speak now: of one node, or `ANY` of several, whose runs have names of their own. */
  readonly current: string;
}

const ONE_REPORT: IncomingSql = { epoch: '$2', sequence: '$3', current: '$4' };

/**
 * Whether what comes in is newer than the row: by number within one run of the agent, the run that
 * speaks now before all others, and these by their names, which sort by age.
 */
export function isNewer({ epoch, sequence }: OriginColumns, incoming = ONE_REPORT): string {
  return `CASE
    WHEN ${epoch} = ${incoming.epoch} THEN ${sequence} < ${incoming.sequence}
    WHEN ${epoch} = ${incoming.current} THEN false
    ELSE ${incoming.epoch} = ${incoming.current} OR ${epoch} < ${incoming.epoch}
  END`;
}
