import { emptyRejectionCounts } from './sample-intake';

export type ReceivedCounts = ReturnType<typeof noReceivedCounts>;

/** Counters since startup for remote write, scripts and Graphite lines. */
export function noReceivedCounts() {
  return {
    samples: 0,
    refused: { ...emptyRejectionCounts(), malformed: 0, 'bad-name': 0, 'too-many-series': 0 },
    /** On the Graphite listener. */
    refusedConnections: { pickle: 0, 'line-too-long': 0, 'too-many': 0, 'too-many-of-address': 0 },
  };
}
