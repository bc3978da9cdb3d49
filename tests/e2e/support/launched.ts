import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface Launched extends AsyncDisposable {
  readonly url: string;
  readonly setUpLink: string | undefined;
  readonly data: string;
  /** What the launcher printed until it was ready. */
  readonly output: string;
  /** Time from launch until the launcher reports ready. */
  readonly startSeconds: number;
  /** Finds the launcher's child process by part of its script path. */
  processId(file: string): number;
  stop(): Promise<number | null>;
}

interface Given {
  readonly data?: string;
  /** The launcher selects the data directory, as the demo does. */
  readonly hasOwnData?: boolean;
  readonly port?: string;
  /** Further options of `npm start`. */
  readonly options?: readonly string[];
  /** Added to the environment of this process. */
  readonly environment?: Readonly<Record<string, string>>;
  /** A wrapper command, such as `nice`, that execs the launcher. */
  readonly through?: readonly string[];
}

/** Runs `npm start` with its own port and directory. */
export async function launch(given: Given = {}): Promise<Launched> {
  const selected = given.hasOwnData
    ? undefined
    : (given.data ?? mkdtempSync(join(tmpdir(), 'opsbro-e2e-')));
  const startedMs = performance.now();
  const words = ['scripts/start.mjs', '--port', given.port ?? '0'];
  words.push(...(selected === undefined ? [] : ['--data', selected]), ...(given.options ?? []));
  const [program = '', ...all] = [...(given.through ?? []), process.execPath, ...words];
  const child = spawn(program, all, {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, ...given.environment },
  });
  const output = await printed(child, /Stop +Ctrl-C.*\n/);
  const data = selected ?? String(/data in (.+)/.exec(output)?.[1]);
  const url = /Dashboard +(\S+)/.exec(output)?.[1];
  if (url === undefined) throw new Error(`no address in what the launcher printed:\n${output}`);

  async function stop(): Promise<number | null> {
    if (child.exitCode !== null || child.signalCode !== null) return child.exitCode;
    const gone = once(child, 'exit');
    child.kill('SIGTERM');
    const [code] = (await gone) as [number | null];
    return code;
  }
  return {
    url,
    setUpLink: /First visit +(\S+)/.exec(output)?.[1],
    data,
    output,
    startSeconds: (performance.now() - startedMs) / 1_000,
    processId: (file) => childOf(child.pid ?? 0, file),
    stop,
    async [Symbol.asyncDispose]() {
      await stop();
      if (given.data === undefined) rmSync(data, { recursive: true, force: true });
    },
  };
}

function childOf(parent: number, file: string): number {
  const found = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .find((pid) => {
      const isChild = new RegExp(`^PPid:\\s+${parent}$`, 'm').test(read(`/proc/${pid}/status`));
      return isChild && read(`/proc/${pid}/cmdline`).includes(file);
    });
  if (found === undefined) throw new Error(`the launcher ${parent} runs no ${file}`);
  return Number(found);
}

function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

function printed(child: ChildProcess, wanted: RegExp): Promise<string> {
  return new Promise((resolve, reject) => {
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream?.setEncoding('utf8').on('data', (text: string) => {
        output += text;
        if (wanted.test(output)) resolve(output);
      });
    }
    child.once('exit', (code) => reject(new Error(`ended with code ${code}:\n${output}`)));
  });
}
