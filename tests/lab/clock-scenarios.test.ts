// Covers: agent/uplink, server/ingest
import { testShortRun } from './support/short-run';

testShortRun('agent-clock-jumps', 'agent clock jumps are tolerated', [
  '--hold',
  '2',
  '--rounds',
  '2',
  '--agents',
  '3',
]);
testShortRun('server-clock-jumps', 'server clock jumps are tolerated', [
  '--hold',
  '2',
  '--rounds',
  '2',
  '--agents',
  '3',
]);
