import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { vi } from 'vitest';
import { runProgram } from '@/agent/cli/program';
import { systemClock } from '@/common/node/system-clock';
import { createCliOutput } from '@/server/cli/cli-output';
import { runServerProgram } from '@/server/cli/program';
import { CURRENT } from './paths';
import { cliJson, parseOutput, type Untyped, type Variables } from './processes';

/** These commands depend on the build, load pack code or open a database. */
const NEEDS_PROCESS =
  /^(version|packs|agent allow|collectors run|compliance (check|plan)|server (backup|check))\b/;

/** Runs `opsbro ... --json` of the current version, if possible without the cost of a process. */
export async function commandJson(args: readonly string[], variables: Variables): Promise<Untyped> {
  if (NEEDS_PROCESS.test(args.join(' '))) return cliJson(CURRENT, args, variables);
  const [stdout, stderr] = [new PassThrough(), new PassThrough()];
  const output = [text(stdout), text(stderr)] as const;
  const streams = { stdout, stderr } as unknown as NodeJS.Process;
  const code = await runHere([...args, '--json'], variables, streams);
  for (const stream of [stdout, stderr]) stream.end();
  return parseOutput(args, { code, stdout: await output[0], stderr: await output[1] });
}

function runHere(
  words: readonly string[],
  variables: Variables,
  streams: NodeJS.Process,
): Promise<number> {
  if (words[0] === 'server') {
    return runServerProgram(words.slice(1), {
      out: createCliOutput(streams),
      environment: { data: variables.OPSBRO_DATA, databaseUrl: undefined, user: 'test' },
      projectDirectory: CURRENT,
      clock: systemClock,
    });
  }
  for (const name of Object.keys(process.env))
    if (name.startsWith('OPSBRO_')) vi.stubEnv(name, undefined);
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  const paths = { currentDirectory: CURRENT, packsDirectory: join(CURRENT, 'dist/agent/packs') };
  return runProgram(words, paths, streams).finally(() => vi.unstubAllEnvs());
}
