import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createLocalClient, type LocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import { writeKeyFile } from '@/agent/cluster/transport/key-file';
import v8Flags from '@/agent/v8-flags.json';
import type { MemberState } from '@/common/fleet/member';
import { openSwitch, type Switch } from './switch';

const START_MS_MAX = 180_000;
const LOOK_MS = 250;

export interface GossipHostsOptions {
  /** Short namespace prefix. */
  readonly name: string;
  /** Address prefix: `10.77`. */
  readonly prefix: string;
  readonly hosts: number;
  /** Path of the built agent. */
  readonly program: string;
  readonly folder: string;
  /** Default: true. Without the shipped packs, an agent runs no collectors and needs less CPU. */
  readonly hasPacks?: boolean;
}

/** Hosts on a programmable switch, each running the real agent as its service would. */
export class GossipHosts implements AsyncDisposable {
  readonly switch: Switch;
  readonly hosts: readonly GossipHost[];

  constructor(opened: Switch, hosts: readonly GossipHost[]) {
    this.switch = opened;
    this.hosts = hosts;
  }

  static async open(options: GossipHostsOptions): Promise<GossipHosts> {
    const opened = await openSwitch(options.name, options.hosts, options.prefix);
    const hosts = Array.from({ length: options.hosts }, (_, port) => {
      const place = { address: opened.address(port), namespace: opened.namespace(port) };
      return new GossipHost({ ...options, ...place, name: `host-${port}` });
    });
    return new GossipHosts(opened, hosts);
  }

  /** @throws {RangeError} for an unknown host */
  at(port: number): GossipHost {
    const host = this.hosts[port];
    if (host === undefined) throw new RangeError(`there is no host ${port}`);
    return host;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.hosts.map((host) => host.kill('SIGKILL')));
    await this.switch[Symbol.asyncDispose]();
  }
}

export interface GossipHostOptions
  extends Pick<GossipHostsOptions, 'folder' | 'program' | 'hasPacks'> {
  /** The agent's name. */
  readonly name: string;
  /** The address that peers use. */
  readonly address: string;
  /** The `ip netns` name; several agents may share one. */
  readonly namespace: string;
}

export class GossipHost {
  readonly name: string;
  readonly address: string;
  readonly namespace: string;
  readonly client: LocalClient;
  readonly #program: string;
  readonly #data: string;
  readonly #packFlags: string[] = [];
  #child: ChildProcess | undefined;

  constructor({ address, folder, name, namespace, program, hasPacks = true }: GossipHostOptions) {
    this.name = name;
    this.address = address;
    this.namespace = namespace;
    this.#program = program;
    this.#data = join(folder, this.name);
    mkdirSync(this.#data, { recursive: true, mode: 0o700 });
    this.client = createLocalClient(socketPath(this.#data));
    if (!hasPacks) {
      const empty = join(folder, 'no-packs');
      mkdirSync(empty, { recursive: true });
      this.#packFlags.push('--packs', empty);
    }
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** @param fill value of all 32 key bytes, so equal numbers give equal keys */
  setKey(fill: number, zone = 'default'): void {
    const bytes = new Uint8Array(32).fill(fill);
    writeKeyFile(this.#data, zone, {
      entries: [{ zone, bytes, state: 'use' }],
      masterKey: undefined,
    });
  }

  /** Writes a file in its data directory. */
  write(path: string, text: string): string {
    const whole = join(this.#data, path);
    mkdirSync(dirname(whole), { recursive: true, mode: 0o700 });
    writeFileSync(whole, text, { mode: 0o600 });
    return whole;
  }

  /**
   * Resolves when the agent responds.
   * @param words agent arguments
   */
  async start(...words: string[]): Promise<void> {
    const start = [
      'agent',
      'start',
      '--data',
      this.#data,
      '--name',
      this.name,
      ...this.#packFlags,
      ...words,
    ];
    const child = spawn('ip', this.#inside(start), { stdio: ['ignore', 'pipe', 'pipe'] });
    const log = createWriteStream(join(this.#data, 'lab.log'), { flags: 'a' });
    child.stdout.pipe(log, { end: false });
    child.stderr.pipe(log, { end: false });
    this.#child = child;
    const endMs = performance.now() + START_MS_MAX;
    while (!(await this.#answers())) {
      if (performance.now() > endMs) throw new Error(`${this.name} did not start: ${this.#data}`);
      await sleep(LOOK_MS);
    }
  }

  /** `ip netns exec` execs the program, so the child process is the agent. */
  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
  }

  async kill(signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const ended = once(child, 'exit');
    child.kill('SIGCONT');
    child.kill(signal);
    await ended;
  }

  /** Whether the agent exited on its own. */
  get hasEnded(): boolean {
    // A crash or OOM kill leaves a signal instead of an exit code.
    return this.#child !== undefined && (this.#child.exitCode ?? this.#child.signalCode) !== null;
  }

  /** Runs a command on the host. */
  async run(...words: string[]): Promise<{ code: number | null; output: string }> {
    const child = spawn('ip', this.#inside([...words, '--data', this.#data]));
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        output += text;
      });
    }
    const [code] = (await once(child, 'close')) as [number | null];
    return { code, output };
  }

  /** The state of each known member, by name. */
  async view(): Promise<Record<string, MemberState>> {
    const members = await this.client.members();
    return Object.fromEntries(members.map(({ metadata, state }) => [metadata.name, state]));
  }

  async #answers(): Promise<boolean> {
    try {
      await this.client.cluster();
      return true;
    } catch {
      return false;
    }
  }

  #inside(words: readonly string[]): string[] {
    const program = [process.execPath, ...v8Flags, this.#program];
    return ['netns', 'exec', this.namespace, ...program, ...words];
  }
}
