import type { ChildProcess } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { stringify } from 'yaml';
import { createLocalClient, type LocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import { writeKeyFile } from '@/agent/cluster/transport/key-file';
import { BuiltAgent, type Ended, exitOf } from './built-agent';

/** Built agents in one zone, each with a loopback address and a configuration file of its own. */
export class AgentZone {
  readonly built: BuiltAgent;
  /** Public half of the zone master key for agents that are added later. */
  masterKey: Uint8Array | undefined;
  /** Further options of `agent start`. */
  options: readonly string[] = [];
  readonly #prefix = `127.${randomInt(1, 255)}.${randomInt(1, 255)}`;
  readonly #names: string[] = [];
  readonly #running = new Map<string, ChildProcess>();

  constructor(agent = new BuiltAgent()) {
    this.built = agent.build();
  }

  path(...parts: string[]): string {
    return join(this.built.directory, ...parts);
  }

  address(name: string): string {
    if (!this.#names.includes(name)) this.#names.push(name);
    return `${this.#prefix}.${this.#names.indexOf(name) + 1}`;
  }

  client(name: string): LocalClient {
    return createLocalClient(socketPath(this.path(name)));
  }

  async add(name: string, settings: object = {}): Promise<void> {
    const listen = this.address(name);
    const seeds = this.#names.map((each) => this.address(each));
    const gossip = { profile: 'local', listen, seeds };
    mkdirSync(this.path(name), { recursive: true, mode: 0o700 });
    writeFileSync(this.path(name, 'agent.yaml'), stringify({ name, gossip, ...settings }));
    const entries = [{ zone: 'default', bytes: new Uint8Array(32).fill(1), state: 'use' as const }];
    writeKeyFile(this.path(name), 'default', { entries, masterKey: this.masterKey });
    await this.start(name);
  }

  async start(name: string): Promise<void> {
    this.#running.set(name, await this.built.startAt(this.path(name), ...this.options));
  }

  async kill(name: string): Promise<void> {
    const child = this.#running.get(name);
    this.#running.delete(name);
    if (child?.kill('SIGKILL')) await exitOf(child);
  }

  /** Waits until every running agent sees all running agents as alive. */
  async converged(): Promise<void> {
    const names = [...this.#running.keys()];
    const seesAll = async (name: string) =>
      (await this.client(name).cluster()).members.alive === names.length;
    const deadlineMs = performance.now() + 60_000;
    while (!(await Promise.all(names.map(seesAll))).every(Boolean)) {
      if (performance.now() > deadlineMs) throw new Error('The agents did not converge.');
      await sleep(50);
    }
  }

  run(name: string, ...words: string[]): Promise<Ended> {
    return this.built.run(words, { OPSBRO_DATA: this.path(name) });
  }

  call(name: string, method: string, path: string, body?: unknown) {
    return this.built.callAt(this.path(name), method, path, JSON.stringify(body));
  }
}
