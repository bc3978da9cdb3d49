import { once } from 'node:events';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { basename, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { FIXTURE_PACKS } from './paths';
import {
  type CliResult,
  cliJson,
  cliPath,
  type Program,
  runCli,
  startProgram,
  type Untyped,
  untilReady,
  type Variables,
} from './processes';
import { reservePort } from './reserve-port';

/**
 * An agent data directory that either version can run on. It loads only the fixture packs, so
 * results do not depend on the host or its services.
 */
export class AgentUnderTest {
  readonly directory: string;
  readonly variables: Variables;
  installation: string;
  gossipAddress = '';
  url = '';
  #program: Program | undefined;

  constructor(installation: string, directory: string) {
    this.installation = installation;
    this.directory = directory;
    this.variables = { OPSBRO_DATA: directory, OPSBRO_CONFIG: `${directory}.yaml` };
  }

  /** Creates the data directory and the configuration file. */
  async configure(settings: object = {}): Promise<void> {
    const { directory } = this;
    const port = await reservePort();
    this.url = `http://127.0.0.1:${port}`;
    this.gossipAddress = `127.0.0.1:${await reservePort()}`;
    const packs = `${directory}-packs`;
    const gossip = { listen: this.gossipAddress };
    const config = {
      name: basename(directory),
      groups: ['web'],
      packs,
      gossip,
      http: { port },
      ...settings,
    };
    mkdirSync(directory, { mode: 0o700 });
    cpSync(FIXTURE_PACKS, packs, { recursive: true });
    writeFileSync(`${directory}.yaml`, JSON.stringify(config), { mode: 0o600 });
  }

  /** Configures the agent and returns the output of `agent join`. */
  async join(joinString: string): Promise<Untyped> {
    const { directory } = this;
    await this.configure();
    writeFileSync(`${directory}.join`, joinString, { mode: 0o600 });
    return this.cli('agent', 'join', '--join-file', `${directory}.join`);
  }

  async start(...flags: string[]): Promise<void> {
    const words = [cliPath(this.installation), 'agent', 'start', ...flags];
    this.#program = startProgram(words, this.variables);
    await untilReady(this.#program, () => this.api('/v1/agent'));
  }

  async stop(): Promise<void> {
    await this.#program?.stop();
  }

  async kill(): Promise<void> {
    await this.#program?.stop('SIGKILL');
  }

  cli(...args: string[]): Promise<Untyped> {
    return cliJson(this.installation, args, this.variables);
  }

  /** Runs a command whose exit code or text matters. */
  run(...args: string[]): Promise<CliResult> {
    return runCli(this.installation, args, this.variables);
  }

  async evaluate(expression: string): Promise<Untyped> {
    return (await this.api('/v1/evaluator', 'POST', JSON.stringify({ expression }))).outcome.value;
  }

  /** Calls the local API. */
  async api(path: string, method = 'GET', body = ''): Promise<Untyped> {
    const socketPath = join(this.directory, 'opsbro.sock');
    const [response] = await once(
      request({ socketPath, path, method, agent: false }).end(body),
      'response',
    );
    const reply = await text(response);
    if (response.statusCode >= 300)
      throw new Error(`HTTP ${response.statusCode} from ${path}: ${reply}`);
    return JSON.parse(reply);
  }
}
