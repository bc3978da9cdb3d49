// Covers: agent/uplink, server/ingest, server/db, server/metrics/storage
import { SMALL, testShortRun } from './support/short-run';

testShortRun('process-kills', 'kills cause no data loss or duplicates', [
  '--kills',
  '4',
  '--processes',
  '2',
  '--agents',
  '3',
  '--series',
  '20',
]);
testShortRun('server-power-loss', 'acknowledged data survives power loss', [
  '--cuts',
  '2',
  '--life',
  '3',
  ...SMALL,
]);
testShortRun('agent-power-loss', 'an outbox loses no more than its last second', [
  '--cuts',
  '4',
  '--life',
  '3',
]);
