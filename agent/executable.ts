import { runProgram } from './cli/program';
import { BUILT_IN_PACKS } from './packs/pack-source';

/** The entry point of the single executable, which embeds Node and the packs. */
void runProgram(process.argv.slice(2), {
  currentDirectory: process.cwd(),
  packsDirectory: BUILT_IN_PACKS,
}).then((exitCode) => {
  process.exitCode = exitCode;
});
