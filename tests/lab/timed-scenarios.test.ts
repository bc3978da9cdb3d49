// Covers: agent/cluster/transport
// This measures round trips, so the queue gives it priority.
import { testShortRun } from './support/short-run';

testShortRun('gossip-fuzzing', 'malicious packets only increment counters', [
  '--inputs',
  '20000',
  '--hold',
  '5',
  // The default rate needs a whole core. With less, the kernel drops junk and probes alike.
  '--rate',
  '2000',
]);
