import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { vi } from 'vitest';
import { SHORT_RUN_ENVIRONMENT } from '../../support/short-run-flags';

/** JSON from either version. The current types must not describe what the release sends. */
export type Untyped = ReturnType<typeof JSON.parse>;

export type Variables = Readonly<Record<string, string>>;

export interface Program {
  readonly output: { stdout: string; stderr: string };
  readonly exited: Promise<number | null>;
  stop(signal?: NodeJS.Signals): Promise<unknown>;
}

/** Runs a Node.js program without the caller's settings, such as DATABASE_URL. */
export function startProgram(args: readonly string[], variables: Variables = {}): Program {
  const child = spawn(process.execPath, args, {
    env: { PATH: process.env.PATH, NODE_ENV: 'production', ...SHORT_RUN_ENVIRONMENT, ...variables },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const output = { stdout: '', stderr: '' };
  for (const stream of ['stdout', 'stderr'] as const) {
    child[stream].setEncoding('utf8').on('data', (text) => {
      output[stream] += text;
    });
  }
  const exited = once(child, 'close').then(([code]) => code);
  return {
    output,
    exited,
    stop(signal) {
      child.kill(signal);
      return exited;
    },
  };
}

export function cliPath(installation: string): string {
  return join(installation, 'dist/agent/opsbro.mjs');
}

export interface CliResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export async function runCli(
  installation: string,
  args: readonly string[],
  variables: Variables,
): Promise<CliResult> {
  const { output, exited } = startProgram([cliPath(installation), ...args], variables);
  return { code: await exited, ...output };
}

/** Runs `opsbro ... --json`. Status commands exit non-zero by design, so only the JSON is required. */
export async function cliJson(
  installation: string,
  args: readonly string[],
  variables: Variables,
): Promise<Untyped> {
  return parseOutput(args, await runCli(installation, [...args, '--json'], variables));
}

export function parseOutput(args: readonly string[], { code, ...output }: CliResult): Untyped {
  try {
    return JSON.parse(output.stdout);
  } catch {
    throw new Error(
      `opsbro ${args.join(' ')} printed no JSON (exit code ${code}): ${output.stdout}${output.stderr}`,
    );
  }
}

export function eventually<Value>(attempt: () => Promise<Value>, intervalMs = 250): Promise<Value> {
  return vi.waitFor(attempt, { timeout: 180_000, interval: intervalMs });
}

/** Fails with the program's output if it exits before the probe succeeds. */
export async function untilReady(program: Program, probe: () => Promise<unknown>): Promise<void> {
  const failure = program.exited.then((code) => {
    throw new Error(
      `Startup failed (exit code ${code}): ${program.output.stdout}${program.output.stderr}`,
    );
  });
  await Promise.race([eventually(probe), failure]);
}

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}
