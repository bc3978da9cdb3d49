// Covers: agent/cluster/transport, server/fleet/nodes
// These measure or need CPU time, so the queue gives them priority.
import { testShortRun } from './support/short-run';

testShortRun('node-status', 'the UI shows the correct status of killed and partitioned agents', [
  '--agents',
  '8',
  '--hold',
  '30',
]);
testShortRun('gossip-fuzzing', 'malicious packets only increment counters', [
  '--inputs',
  '20000',
  '--hold',
  '3',
]);
