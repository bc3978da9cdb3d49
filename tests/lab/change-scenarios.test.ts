// Covers: agent/compliance
import { testShortRun } from './support/short-run';

testShortRun('link-races', 'a user cannot redirect root to another file', ['--hold', '0.5']);
