// Covers: agent/cluster/gossip, agent/cluster/transport
import { testShortRun } from './support/short-run';

testShortRun('gossip-packet-loss', 'membership converges after network faults', [
  '--agents',
  '5',
  '--hold',
  '25',
]);
testShortRun('gossip-replay', 'replayed gossip traffic has no effect', [
  '--hold',
  '5',
  '--life',
  '1',
]);
