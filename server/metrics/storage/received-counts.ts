import { noRefusals } from './sample-intake';

export type ReceivedCounts = ReturnType<typeof noReceivedCounts>;

/** Of what came by remote write, from scripts, and as lines of Graphite, since the start of the server. */
export function noReceivedCounts() {
  return {
    samples: 0,
    refused: { ...noRefusals(), malformed: 0, 'bad-name': 0, 'too-many-series': 0 },
    /** To the port for lines. */
    refusedConnections: { pickle: 0, 'line-too-long': 0, 'too-many': 0, 'too-many-of-address': 0 },
  };
}
