import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { systemClock } from '@/common/node/system-clock';
import { openConsoleServer } from '@/server/api/console/console-server';
import type { CliOutput } from '@/server/cli/cli-output';
import type { CliEnvironment } from '@/server/cli/env';
import { runServerProgram } from '@/server/cli/program';
import { quietLog } from './test-database';
import { admin, startTestServer, type TestServer } from './test-server';

export type Texts = Readonly<Record<string, string>>;

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** A server without nodes, and its command line. */
export interface ConsoleRig extends AsyncDisposable {
  readonly server: TestServer;
  readonly data: string;
  readonly api: ReturnType<TestServer['as']>;
  run(...words: string[]): Promise<CommandResult>;
  /** Creates a folder with these files. */
  folder(files?: Texts): string;
  /** The deployed files. */
  texts(scope?: string): Promise<Texts>;
  revision(scope?: string): Promise<number>;
  /** Removes all deployed files. */
  clear(): Promise<void>;
}

export function writeTexts(folder: string, files: Texts): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

/** Runs `opsbro server` in this process. */
export function runServerCommand(data: string, words: readonly string[]): Promise<CommandResult> {
  return runServerCommandIn({}, [...words, '--data', data]);
}

export async function runServerCommandIn(
  environment: Partial<CliEnvironment>,
  words: readonly string[],
): Promise<CommandResult> {
  const stdout: string[] = [];
  const stderr: string[] = [];
  const out: CliOutput = {
    line: (text = '') => void stdout.push(text),
    json: (value) => void stdout.push(JSON.stringify(value)),
    table: (_, rows) => void stdout.push(...rows.map((row) => row.join(' '))),
    error: (sentence) => void stderr.push(sentence),
    step: () => undefined,
    done: () => undefined,
  };
  const code = await runServerProgram(words, {
    out,
    environment: { data: undefined, databaseUrl: undefined, user: 'root', ...environment },
    projectDirectory: '/nowhere',
    clock: systemClock,
  });
  return { code, stdout: stdout.join('\n'), stderr: stderr.join('\n') };
}

export async function startConsoleRig(): Promise<ConsoleRig> {
  const server = await startTestServer();
  const data = mkdtempSync(join(tmpdir(), 'opsbro-rig-'));
  const directory = join(data, 'server');
  mkdirSync(directory, { mode: 0o700 });
  const { services } = server;
  const local = await openConsoleServer({
    services,
    directory,
    log: quietLog,
    setUpLink: async () => '',
  });
  const api = server.as(admin);
  const rig: ConsoleRig = {
    server,
    data,
    api,
    run: (...words) => runServerCommand(data, words),
    folder(files = {}) {
      const folder = mkdtempSync(join(data, 'packs-'));
      writeTexts(folder, files);
      return folder;
    },
    async texts(scope = 'global') {
      const { files } = await api.packs.files({ scope });
      return Object.fromEntries(files.map(({ path, text }) => [path, text]));
    },
    revision: async (scope = 'global') => (await api.packs.files({ scope })).revision,
    async clear() {
      for (const scope of ['zone:default', 'global'])
        if (Object.keys(await rig.texts(scope)).length > 0)
          await rig.run('packs', 'rollback', '0', '--reason', 'Clear', '--scope', scope);
    },
    async [Symbol.asyncDispose]() {
      await local.close();
      await server[Symbol.asyncDispose]();
      rmSync(data, { recursive: true, force: true });
    },
  };
  return rig;
}
