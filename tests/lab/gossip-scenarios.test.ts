// Covers: agent/cluster/gossip, agent/cluster/transport
import { testShortRun } from './support/short-run';

testShortRun('gossip-packet-loss', 'membership converges after network faults', [
  '--agents',
  '5',
  '--hold',
  '25',
]);
