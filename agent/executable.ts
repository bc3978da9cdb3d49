import { writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { runProgram } from './cli/program';
import { BUILT_IN_PACKS } from './packs/pack-source';

try {
  // Node.js names the process "node-MainThread", so pgrep and top would not show the program.
  writeFileSync('/proc/self/comm', basename(process.execPath));
} catch {
  // The name is not needed to run.
}

/** The entry point of the single executable, which embeds Node and the packs. */
void runProgram(process.argv.slice(2), {
  currentDirectory: process.cwd(),
  packsDirectory: BUILT_IN_PACKS,
}).then((exitCode) => {
  process.exitCode = exitCode;
});
