import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { parseEnv } from 'node:util';
import { expect } from 'vitest';
import { SHORT_RUN_ENVIRONMENT } from '../../support/short-run-flags';
import { CURRENT } from './paths';
import { cliPath, type Variables } from './processes';
import type { ServerUnderTest } from './server-under-test';

/** The code blocks of a section of a page in docs/operations. */
export function manual(page: string, heading: string, language = 'sh'): string[] {
  const markdown = readFileSync(join(CURRENT, `docs/operations/${page}.md`), 'utf8');
  const section = markdown.split(/^## /m).find((part) => part.startsWith(`${heading}\n`)) ?? '';
  const blocks = [...section.matchAll(/^```(\w+)\n(.*?)^```/gms)].flatMap(([, kind, code = '']) =>
    kind === language ? [code] : [],
  );
  if (blocks.length === 0) throw new Error(`${page}.md has no ${language} block in "${heading}".`);
  return blocks;
}

/**
 * Runs the manual's commands without root. System paths map to temporary ones, and this class
 * replaces sudo, systemd and npm. tests/package covers the real service.
 */
export class ManualHost {
  readonly server: ServerUnderTest;
  readonly data: string;
  /** The operator's working directory, which outlasts the host. */
  readonly home: string;
  /** The installation that `npm install` selects. */
  tarball = CURRENT;
  readonly #postgres: URL;
  #database = '';

  constructor(server: ServerUnderTest, home: string, postgresUrl: string) {
    this.server = server;
    this.data = server.directory;
    this.home = home;
    this.#postgres = new URL(postgresUrl);
  }

  /** Follows the manual to a new database and its unprivileged owner. */
  async setUpPostgres(): Promise<void> {
    this.#database = `ops_${crypto.randomUUID().slice(0, 8)}`;
    await this.run(...manual('postgresql', 'Create the database'));
    const url = `postgresql://${this.#database}:secret@${this.#postgres.host}/${this.#database}`;
    writeFileSync(join(this.home, 'database-url'), `${url}\n`);
    await this.run(...manual('postgresql', 'Configure the service'));
  }

  async destroy(): Promise<void> {
    await this.server.stop();
    for (const path of [this.data, `${this.data}-etc`])
      rmSync(path, { recursive: true, force: true });
    this.#loadSettings();
  }

  async run(...blocks: string[]): Promise<string> {
    let output = '';
    for (const line of blocks.flatMap((block) => block.trim().split('\n'))) {
      const [, action] = /^sudo systemctl (start|stop|restart) opsbro-server$/.exec(line) ?? [];
      if (action !== undefined) await this.#systemctl(action);
      else if (/^sudo opsbro server service-install .*--no-start$/.test(line)) mkdirSync(this.data);
      else if (line.startsWith('sudo npm install -g ')) this.server.installation = this.tarball;
      else output += await this.#shell(line);
      this.#loadSettings();
    }
    return output;
  }

  async #systemctl(action: string): Promise<void> {
    if (action !== 'start') await this.server.stop();
    if (action !== 'stop') await this.server.start();
  }

  #loadSettings(): void {
    const file = `${this.data}-etc/server.env`;
    delete this.server.variables.DATABASE_URL;
    delete this.server.variables.OPSBRO_ORIGIN;
    if (existsSync(file))
      Object.assign(this.server.variables, parseEnv(readFileSync(file, 'utf8')));
  }

  async #shell(line: string): Promise<string> {
    expect(line, 'a command that would change this host').not.toMatch(/systemctl|service-|npm /);
    const { hostname: PGHOST, port: PGPORT, username: PGUSER } = this.#postgres;
    const isDatabaseAdmin = line.startsWith('sudo -u postgres ');
    const command = (isDatabaseAdmin ? line.replaceAll('opsbro', this.#database) : line)
      .replace(/sudo (-u \w+ )?/g, '')
      .replace('-o opsbro', `-o ${userInfo().uid}`)
      .replace(
        'opsbro server',
        `'${process.execPath}' '${cliPath(this.server.installation)}' server`,
      )
      .replaceAll('/var/lib/opsbro-server', this.data)
      .replaceAll('/etc/opsbro', `${this.data}-etc`);
    const variables: Variables = {
      ...(isDatabaseAdmin && { PGHOST, PGPORT, PGUSER, PGDATABASE: 'postgres' }),
      // Only root can read the service's settings.
      ...(line.startsWith('sudo opsbro ') && this.server.variables),
    };
    // Without a terminal, createuser reads its password from standard input.
    const child = spawn('bash', ['-eo', 'pipefail', '-c', command], {
      cwd: this.home,
      env: {
        PATH: process.env.PATH,
        NODE_ENV: 'production',
        ...SHORT_RUN_ENVIRONMENT,
        ...variables,
      },
      detached: true,
    });
    child.stdin.on('error', () => undefined).end('secret\nsecret\n');
    const [stdout, stderr, [code]] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, 'close'),
    ]);
    expect(code, `${line}\n${stdout}${stderr.slice(-2_000)}`).toBe(0);
    return stdout;
  }
}
