// Covers: agent/uplink, agent/metrics, server/db, server/metrics/storage
import { SMALL, testShortRun } from './support/short-run';

testShortRun('server-disk-full', 'a full disk is reported and loses no data', [
  '--hold',
  '10',
  ...SMALL,
]);
testShortRun('agent-disk-full', 'agents keep running with a full disk', ['--hold', '6', ...SMALL]);
