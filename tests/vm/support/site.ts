import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { expect, inject, vi } from 'vitest';
import { describeChange, type Notified, startWebhook } from '../../game-day/support/webhook';
import { installedServer } from '../../package/support/built-packages';
import { callServer } from '../../package/support/call-server';
import { exec, temporaryDirectory } from '../../package/support/commands';
import type { GuestAction } from '../kernel-faults';
import type { Policy } from './disk-image';
import { Guest } from './guest';
import { startTimeServer } from './time-server';

/** Detects something that never happens; it is not a speed limit. */
export const WAIT = { timeout: 600_000, interval: 3_000 };

/** A guest, and on this machine an installed server with default settings and a webhook. */
export class Site {
  readonly guest: Guest;
  readonly results: string;
  /** Everything that the webhook has received. */
  changes: readonly Notified[] = [];
  readonly #directory = temporaryDirectory();
  readonly #data = join(this.#directory, 'data');
  readonly #port: string;
  readonly #resources: AsyncDisposable[] = [];
  #command = '';
  #server: ChildProcess | undefined;

  constructor(policy: Policy) {
    this.results = resolve('var/test-results/vm', policy);
    this.guest = new Guest(policy, this.#directory, join(this.results, 'console.log'));
    this.#port = policy === 'selinux' ? '6790' : '6780';
  }

  async start(): Promise<void> {
    const { guest, results } = this;
    rmSync(results, { recursive: true, force: true });
    mkdirSync(results, { recursive: true });
    this.#command = join(
      await installedServer(inject('packages'), inject('tarball')),
      'bin/opsbro',
    );
    this.#resources.push(guest);
    await guest.create();
    const webhook = await startWebhook(guest.gateway, join(results, 'webhook.jsonl'));
    this.#resources.push(webhook, await startTimeServer(guest.gateway));
    this.changes = webhook.changes;
    const log = openSync(join(results, 'server.log'), 'w');
    const place = ['--host', guest.gateway, '--port', this.#port, '--data', this.#data];
    this.#server = spawn(this.#command, ['start', ...place, '--agent', 'off'], {
      stdio: ['ignore', log, log],
    });
    await guest.powerOn();
    await vi.waitFor(() => this.call('nodes.list', {}), WAIT);
    await this.opsbro('server users create-admin admin@example.org', 'correct horse battery');
    const values = { address: webhook.url };
    await this.call('channels.save', { name: 'ops', kind: 'webhook', values, terms: {} });
  }

  async stop(): Promise<void> {
    const logs =
      'journalctl --no-pager -o short-precise; cat /var/lib/opsbro/logs/*.log /var/log/audit/audit.log';
    const { output } = await this.guest.attempt(logs);
    writeFileSync(join(this.results, 'guest.log'), output);
    if (this.#server?.kill()) await once(this.#server, 'exit');
    for (const resource of this.#resources.toReversed()) await resource[Symbol.asyncDispose]();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  call(procedure: string, input?: object) {
    return callServer(this.#data, procedure, input);
  }

  /** Runs a command on the server's host. */
  opsbro(words: string, input = ''): Promise<string> {
    const env = { ...process.env, OPSBRO_DATA: this.#data };
    return exec(this.#command, words.split(' '), { env }, input);
  }

  /** As `Fleet.act`, for the game day's `FaultRun`. */
  async act(_host: string, action: GuestAction): Promise<void> {
    if (typeof action === 'string') await this.guest.sh(action);
    else await this.guest.monitor(action.monitor);
  }

  /** Deploys one file of enforced rules. */
  async enforce(rules: readonly object[]): Promise<void> {
    const packs = join(this.#directory, 'packs');
    rmSync(packs, { recursive: true, force: true });
    await this.opsbro(`packs pull ${packs}`);
    const files = {
      'pack.yaml': { name: 'site', version: '1.0.0', summary: 'Rules under test.' },
      'compliance/host.yaml': { summary: 'The host', mode: 'enforce', rules },
    };
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(packs, 'site', name)), { recursive: true });
      writeFileSync(join(packs, 'site', name), JSON.stringify(content, null, 2));
    }
    await this.opsbro(`packs push ${packs} --reason test`);
  }

  /** The last reported result of each rule of `enforce`, by name. */
  async rules() {
    const files = await this.call('compliance.onNode', { nodeId: 'guest' });
    const { rules = [] } = files.find(({ id }) => id === 'site.host') ?? {};
    return Object.fromEntries(rules.map((rule) => [rule.name, rule]));
  }

  /** Waits until every rule is met. */
  async expectCompliant(count: number): Promise<void> {
    await vi.waitFor(async () => {
      const rules = Object.values(await this.rules());
      const unmet = rules.filter(({ state }) => !['compliant', 'fixed'].includes(state));
      expect(unmet, JSON.stringify(unmet)).toEqual([]);
      expect(rules).toHaveLength(count);
    }, WAIT);
  }

  /** The checks that are not OK, with their output. */
  async problems(): Promise<string[]> {
    const checks = await this.call('checks.onNode', { nodeId: 'guest' });
    expect(checks.filter(({ state }) => state === 'ok').length).toBeGreaterThan(20);
    // A check that does not apply, or is still learning, is pending.
    return checks
      .filter(({ state }) => !['ok', 'pending'].includes(state))
      .map(({ check, state, output }) => `${check} ${state}: ${output}`);
  }

  /** The texts of the timeline, newest first. */
  async events(): Promise<string[]> {
    const entries = await this.call('timeline.list', { limit: 200 });
    return entries.map(({ text }) => text);
  }

  /** Reads the notifications that arrive from now on. */
  listen(): () => Notified[] {
    const { length } = this.changes;
    return () => this.changes.slice(length);
  }

  /** The notifications that are not about these checks. `node` is the node itself. */
  notifiedExcept(checks: readonly string[]): string[] {
    return this.changes
      .filter(({ kind, check }) => !checks.includes(kind === 'node' ? kind : check))
      .map(describeChange);
  }
}
