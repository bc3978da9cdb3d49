import { Writable } from 'node:stream';
import { runProgram } from '@/agent/cli/program';
import type { Ended } from './built-agent';

/**
 * Runs a command in-process: spawning takes half a second, or many seconds on a busy host.
 * @param packsDirectory location of the bundled packs
 */
export async function runHere(
  words: readonly string[],
  packsDirectory: string,
  currentDirectory = packsDirectory,
): Promise<Ended> {
  const output = { stdout: '', stderr: '' };
  const stream = (name: keyof typeof output) =>
    new Writable({
      write(piece, _encoding, done) {
        output[name] += piece;
        done();
      },
    }) as NodeJS.WriteStream;
  const streams = { stdout: stream('stdout'), stderr: stream('stderr') } as Pick<
    NodeJS.Process,
    'stdout' | 'stderr'
  >;
  const code = await runProgram(words, { currentDirectory, packsDirectory }, streams);
  return { code, ...output };
}
