/** Server health, as shown by the dashboard and `opsbro server status`. */
export interface ServerHealth {
  readonly version: string;
  /** The commit of the build; empty if it is unknown. */
  readonly commit: string;
  readonly nodeVersion: string;
  readonly startedMs: number;
  readonly nowMs: number;
  /** `ok`: healthy. `degraded`: needs attention. `failing`: not working. */
  readonly state: 'ok' | 'degraded' | 'failing';
  /** One sentence per problem; empty if healthy. */
  readonly problems: readonly string[];
  /** Servers that share the database. Data on other servers is a few seconds old. */
  readonly servers: {
    readonly own: string;
    readonly others: readonly {
      readonly id: string;
      /** Client address as seen by the database; empty if local. */
      readonly address: string;
      readonly sinceMs: number;
    }[];
  };
  readonly memory: { readonly rssBytes: number; readonly heapUsedBytes: number };
  /** Delay of the event loop over the last minute. */
  readonly loop: { readonly meanMs: number; readonly p99Ms: number; readonly maxMs: number };
  readonly database: {
    readonly kind: 'pglite' | 'postgres';
    readonly state: 'open' | 'recovering' | 'closed';
    readonly version: string;
    readonly sizeBytes: number | null;
    readonly freeBytes: number | null;
    readonly full: boolean;
    readonly waiting: number;
    readonly restarts: number;
  };
  readonly ingest: {
    readonly agentsConnected: number;
    readonly pagesConnected: number;
    readonly reports: number;
    readonly repeatedReports: number;
    readonly samples: number;
    readonly refusedSamples: number;
    /** Time from receipt to acknowledgement of the last reports, median and worst. */
    readonly commitMsMedian: number;
    readonly commitMsMax: number;
  };
  readonly store: {
    readonly series: number;
    readonly openSamples: number;
    readonly sealedChunks: number;
    readonly sealedBytes: number;
    readonly journalBytes: number;
    /** Absent for the embedded store. Otherwise only `journalBytes`, the size of the queue, applies. */
    readonly external?: ExternalStoreHealth;
  };
  readonly dataDirectory: string;
}

export interface ExternalStoreHealth {
  readonly name: string;
  /** Why samples are unavailable or incomplete. */
  readonly outage: string | null;
}
