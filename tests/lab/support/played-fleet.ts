import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { createLocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import { stopProcess } from '../../../scripts/lib/agent-process.mjs';
import { type DemoAgent, startDemoFleet } from '../../../scripts/lib/demo/demo-fleet.mjs';
import { type ServerProcess, startServerProcess } from '../../../scripts/lib/server-process.mjs';
import { CHROMIUM } from '../../e2e/support/browser';
import { PROJECT } from '../../scripts/launched';

/** Why network partitions cannot be simulated here. */
export function lacksCuts(): string | undefined {
  if (process.getuid?.() !== 0) return 'needs root';
  if (!existsSync('/usr/sbin/nft')) return 'needs nftables';
  return existsSync(CHROMIUM) ? undefined : 'needs Chromium';
}

const RULES = `
table ip lab {
  set cut { type ipv4_addr; }
  chain input { type filter hook input priority 0; ip saddr @cut drop; ip daddr @cut drop; }
}`;

const run = promisify(execFile);
const ASK_MS = 250;
const RETURN_MS_MAX = 60_000;

/**
 * The fleet of `npm start -- --demo`. In a private network namespace, its agents can be
 * partitioned.
 */
export class PlayedFleet {
  readonly url: string;
  readonly setUpLink: string;
  readonly agents: readonly DemoAgent[];
  readonly #server: ServerProcess;
  readonly #data: string;

  private constructor(
    server: ServerProcess,
    agents: readonly DemoAgent[],
    { data, ...link }: Link & { readonly data: string },
  ) {
    this.#server = server;
    this.#data = data;
    this.agents = agents;
    this.url = link.url;
    this.setUpLink = link.setUpLink ?? '';
  }

  static async start(data: string, count: number, say: (line: string) => void) {
    const place = { port: '0', host: '127.0.0.1', data, name: '', demo: count };
    const server = startServerProcess({ ...place, open: false, help: false }, () => undefined);
    const agents: DemoAgent[] = [];
    try {
      const link = await server.ready;
      const flags = JSON.parse(readFileSync(join(PROJECT, 'agent/v8-flags.json'), 'utf8'));
      const options = { demo: count, data, server, ...link, flags, say: () => undefined };
      for await (const agent of startDemoFleet(options)) agents.push(agent);
      say(`${count} agents were started`);
      return new PlayedFleet(server, agents, { ...link, data });
    } catch (error) {
      await endAll(server, agents);
      throw error;
    }
  }

  /** Call before the first partition. */
  allowCuts(): Promise<unknown> {
    return run('nft', [RULES]);
  }

  /** Isolates it from its peers. Its server connection is separate. */
  async cut(agent: DemoAgent): Promise<void> {
    await run('nft', ['add', 'element', 'ip', 'lab', 'cut', `{ ${hostOf(agent)} }`]);
  }

  async mend(agent: DemoAgent): Promise<void> {
    await run('nft', ['delete', 'element', 'ip', 'lab', 'cut', `{ ${hostOf(agent)} }`]);
  }

  /**
   * Waits until the agent reports that it is connected.
   * @returns the elapsed time
   */
  async returned({ name }: DemoAgent): Promise<number> {
    const agent = createLocalClient(socketPath(join(this.#data, 'demo', name)));
    const sinceMs = performance.now();
    let isBack = false;
    while (!isBack && performance.now() - sinceMs < RETURN_MS_MAX) {
      await sleep(ASK_MS);
      isBack = await agent.info().then(
        ({ uplink }) => uplink.state === 'connected',
        () => false,
      );
    }
    return performance.now() - sinceMs;
  }

  stop(): Promise<void> {
    return endAll(this.#server, this.agents);
  }
}

interface Link {
  readonly url: string;
  readonly setUpLink?: string;
}

async function endAll(server: ServerProcess, agents: readonly DemoAgent[]): Promise<void> {
  await Promise.all(agents.map((agent) => agent.stop()));
  await stopProcess(server.child);
}

function hostOf({ listen }: DemoAgent): string {
  return listen.split(':', 1)[0] ?? '';
}
