import { PassThrough } from 'node:stream';
import { runProgram } from '@/agent/cli/program';
import type { Ended } from './built-agent';

/**
 * Runs a command in-process: spawning takes half a second, or many seconds on a busy host.
 * @param packsDirectory location of the bundled packs
 */
export async function runHere(words: readonly string[], packsDirectory: string): Promise<Ended> {
  const [stdout, stderr] = [new PassThrough(), new PassThrough()];
  const streams = { stdout, stderr } as unknown as Pick<NodeJS.Process, 'stdout' | 'stderr'>;
  const places = { currentDirectory: packsDirectory, packsDirectory };
  const code = await runProgram(words, places, streams);
  const said = (stream: PassThrough) => String(stream.read() ?? '');
  return { code, stdout: said(stdout), stderr: said(stderr) };
}
