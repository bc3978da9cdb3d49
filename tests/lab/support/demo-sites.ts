import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DemoAgent } from '../../../scripts/lib/demo/demo-fleet.mjs';
import { until } from '../../scripts/launched';
import { endProcess } from '../end-process';

export const NGINX = '/usr/sbin/nginx';

/** A site per demo node, each on its own address. All share one host and web server. */
export class DemoSites {
  readonly #folder: string;
  readonly #port: number;
  readonly #agents: readonly DemoAgent[];
  #server: ChildProcess | undefined;

  /** @param data the launcher's data directory */
  constructor(data: string, port: number, agents: readonly DemoAgent[]) {
    this.#folder = join(data, 'demo');
    this.#port = port;
    this.#agents = agents;
  }

  /** The command that reloads the web server. */
  get reload(): readonly string[] {
    return [NGINX, '-c', join(this.#folder, 'nginx.conf'), '-s', 'reload'];
  }

  /** Configures each agent with its site and starts all sites. */
  async open(): Promise<void> {
    for (const agent of this.#agents) {
      writeFileSync(this.#fileOf(agent), siteText(this.#addressOf(agent)));
      const pack = join(this.#folder, agent.name, 'packs/local/demo');
      mkdirSync(pack, { recursive: true });
      writeFileSync(join(pack, 'pack.yaml'), 'name: demo\nversion: 1.0.0\nsummary: A site.\n');
      const allowlist = { enforce: ['file-content'], files: [this.#fileOf(agent)], exec: [NGINX] };
      writeFileSync(join(this.#folder, agent.name, 'allowlist.yaml'), JSON.stringify(allowlist));
      const text = (value: string, help: string) => ({ type: 'string', default: value, help });
      const parameters = {
        site_file: text(this.#fileOf(agent), 'The configuration of the site.'),
        site_address: text(this.#addressOf(agent), 'Where it is to answer.'),
        site_host: text(hostOf(agent), 'Where the check looks for it.'),
        site_port: { type: 'int', default: this.#port, help: 'Its port there.' },
      };
      writeFileSync(join(pack, 'parameters.yaml'), JSON.stringify(parameters));
    }
    const folder = this.#folder;
    const configuration = join(folder, 'nginx.conf');
    writeFileSync(
      configuration,
      `worker_processes 1; daemon off; pid ${folder}/nginx.pid; error_log ${folder}/nginx.log;
       events { worker_connections 512; }
       http { access_log off; include ${folder}/*/site.conf; }`,
    );
    execFileSync(NGINX, ['-t', '-q', '-c', configuration]);
    this.#server = spawn(NGINX, ['-c', configuration], { stdio: 'ignore' });
    await until('all sites answer', async () => (await this.broken()).length === 0);
  }

  /** Nodes whose site does not answer. */
  async broken(): Promise<readonly string[]> {
    const answers = await Promise.all(
      this.#agents.map((agent) =>
        fetch(`http://${this.#addressOf(agent)}/`).then(
          ({ ok }) => ok,
          () => false,
        ),
      ),
    );
    return this.#agents.filter((_, at) => !answers[at]).map(({ name }) => name);
  }

  close(): Promise<void> {
    return endProcess(this.#server, 'SIGTERM');
  }

  #fileOf({ name }: DemoAgent): string {
    return join(this.#folder, name, 'site.conf');
  }

  #addressOf(agent: DemoAgent): string {
    return `${hostOf(agent)}:${this.#port}`;
  }
}

/** @param address may be an expression of a pack */
export function siteText(address: string): string {
  return `server { listen ${address}; location / { return 200 open; } }\n`;
}

function hostOf({ listen }: DemoAgent): string {
  return listen.split(':', 1)[0] ?? '';
}
