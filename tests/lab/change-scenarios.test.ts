// Covers: server/packs/rollouts, agent/compliance
import { testShortRun } from './support/short-run';

testShortRun('rollback', 'a bad change is rolled back after its first wave', ['--agents', '3']);
testShortRun('interrupted-edits', 'an interrupted edit leaves the file intact', ['--kills', '8']);
testShortRun('link-races', 'a user cannot redirect root to another file', ['--hold', '0.5']);
