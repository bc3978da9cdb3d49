// Covers: agent/uplink, server/ingest
import { SMALL, testShortRun } from './support/short-run';

testShortRun('server-pause', 'a paused server loses no data', [
  '--rounds',
  '1',
  '--hold',
  '5',
  ...SMALL,
]);
