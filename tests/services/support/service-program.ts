import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
} from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

export interface ServiceProgram extends AsyncDisposable {
  /** A temporary directory, writable by the service user and removed with the service. */
  readonly directory: string;
  /** Sends a signal, such as SIGSTOP, to all its processes. */
  signal(signal: NodeJS.Signals): void;
  /** Kills it without a clean shutdown. */
  kill(): Promise<void>;
}

interface ServiceStart {
  /** The system user to run as when the tests run as root. */
  readonly user: string;
  /** Setup before the start, such as creating an empty database. */
  readonly prepare?: (directory: string, asUser: RunAsUser) => void;
  readonly command: (directory: string) => readonly [program: string, ...words: string[]];
  readonly environment?: (directory: string) => Readonly<Record<string, string>>;
  /** Readiness probe. */
  readonly isReady: () => boolean | Promise<boolean>;
}

type RunAsUser = (program: string, ...words: string[]) => string;

/** RabbitMQ takes a minute to start on a loaded host. */
const READY_MS = 240_000;

/** Starts the real server in its own directory and waits until it is ready. */
export async function startService(start: ServiceStart): Promise<ServiceProgram> {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-service-'));
  const owner = process.getuid?.() === 0 ? idsOf(start.user) : undefined;
  chmodSync(directory, 0o755);
  if (owner !== undefined) chownSync(directory, owner.uid, owner.gid);
  const env = { ...process.env, HOME: directory, ...start.environment?.(directory) };
  const options = { cwd: directory, env, ...owner };
  start.prepare?.(directory, (program, ...words) =>
    execFileSync(program, words, { ...options, encoding: 'utf8', stdio: 'pipe' }),
  );
  const [program, ...words] = start.command(directory);
  const log = openSync(join(directory, 'output.txt'), 'w');
  // Use a process group, so that multi-process servers can be stopped completely.
  const child = spawn(program, words, { ...options, stdio: ['ignore', log, log], detached: true });
  const kill = () => killGroup(child);
  try {
    await untilReady(child, start.isReady);
  } catch (error) {
    await kill();
    const said = readFileSync(join(directory, 'output.txt'), 'utf8').slice(-2_000);
    throw new Error(`${program} did not get ready: ${said}`, { cause: error });
  }
  return {
    directory,
    signal: (signal) => {
      if (child.pid !== undefined) process.kill(-child.pid, signal);
    },
    kill,
    async [Symbol.asyncDispose]() {
      await kill();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

function idsOf(user: string): { uid: number; gid: number } {
  const [uid, gid] = ['-u', '-g'].map((flag) =>
    Number(execFileSync('id', [flag, user], { encoding: 'utf8' })),
  );
  return { uid: uid ?? 0, gid: gid ?? 0 };
}

async function untilReady(child: ChildProcess, isReady: ServiceStart['isReady']): Promise<void> {
  const endMs = performance.now() + READY_MS;
  while (!(await isReady())) {
    if (child.exitCode !== null) throw new Error(`it ended with ${child.exitCode}`);
    if (performance.now() > endMs) throw new Error(`it took longer than ${READY_MS} ms`);
    await delay(500);
  }
}

async function killGroup(child: ChildProcess): Promise<void> {
  if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
  const ended = once(child, 'exit');
  process.kill(-child.pid, 'SIGKILL');
  await ended;
}

/** A currently unused loopback port. */
export async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return port;
}

/** Whether a command succeeds, such as a ping by the service's client. */
export function succeeds(program: string, ...words: string[]): boolean {
  try {
    execFileSync(program, words, { stdio: 'ignore', timeout: 60_000 });
    return true;
  } catch {
    return false;
  }
}

/**
 * Whether these programs are installed. Prints missing ones once, since skipped tests are easily
 * mistaken for passes.
 * @throws {Error} if one is missing and OPSBRO_TEST_SERVICES=1
 */
export function hasPrograms(...paths: readonly string[]): boolean {
  const missing = paths.filter((path) => !existsSync(path));
  if (missing.length === 0) return true;
  const text = `skipped; missing here: ${missing.join(', ')}`;
  if (process.env.OPSBRO_TEST_SERVICES === '1') throw new Error(text);
  process.stdout.write(`\n  ${text}\n\n`);
  return false;
}
