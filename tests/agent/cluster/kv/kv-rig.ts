import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BUCKET_COUNT } from '@/agent/cluster/gossip/status-hash';
import { openIdentity } from '@/agent/cluster/identity';
import { KeyValues } from '@/agent/cluster/kv/key-values';
import { kvDifference } from '@/agent/cluster/kv/kv-peer-protocol';
import type { RpcHandler, RpcReceiver } from '@/agent/cluster/peer-rpc';
import { AppError } from '@/common/base/errors';
import { seededRandom } from '@/common/base/random';
import type { MemberView } from '@/common/fleet/member';
import { FakeClock } from '../../../support/fake-clock';
import { viewOf } from '../../../support/member-view';
import { QuietLog } from '../../../support/quiet-log';

/** One agent's key-value replica, with its own key and folder, on the rig's network. */
export class KvMember {
  readonly view: MemberView;
  readonly log = new QuietLog();
  readonly directory: string;
  /** How far its wall clock is ahead. */
  skewMs = 0;
  isUp = true;
  readonly answers = new Map<string, RpcHandler>();
  readonly #rig: KvRig;
  readonly #writers: readonly string[];
  keyValues: KeyValues;

  constructor(rig: KvRig, name: string, writers: readonly string[]) {
    this.#rig = rig;
    this.#writers = writers;
    this.directory = join(rig.directory, name);
    mkdirSync(this.directory, { mode: 0o700 });
    const { nodeId } = openIdentity(this.directory);
    this.view = viewOf(rig.members.length, { metadata: { id: nodeId, name } });
    this.keyValues = this.#start();
  }

  get store() {
    return this.keyValues.store;
  }

  /** Every value by key. */
  get values(): Readonly<Record<string, string>> {
    return Object.fromEntries(this.store.list().map(({ key, value }) => [key, value]));
  }

  /** All known keys, including tombstones. */
  get known(): readonly string[] {
    const id = this.#rig.members.find((member) => member !== this)?.view.metadata.id ?? '';
    const digest = Array(BUCKET_COUNT).fill('');
    const answer = this.answers.get('kv')?.({ id }, { ask: 'compare', digest });
    return kvDifference.parse(answer).versions.map(([key]) => key);
  }

  /** Stops without cleanup. */
  kill(): void {
    this.isUp = false;
    this.keyValues.stop();
    this.answers.clear();
  }

  restart(): void {
    this.isUp = true;
    this.keyValues = this.#start();
  }

  #start(): KeyValues {
    const { clock, members } = this.#rig;
    const seen = () => members.filter(({ isUp }) => isUp).map(({ view }) => view);
    const keyValues = new KeyValues(
      {
        clock: {
          nowMs: () => clock.nowMs(),
          wallMs: () => clock.wallMs() + this.skewMs,
          after: (delayMs, callback) => clock.after(delayMs, callback),
        },
        random: seededRandom(members.length + 1),
        log: this.log,
        uplink: { nodeId: this.view.metadata.id },
        config: { dataDirectory: this.directory, kv: { writers: this.#writers } },
      },
      {
        zone: 'default',
        membership: {
          self: this.view,
          members: seen,
          find: (id) => seen().find(({ metadata }) => metadata.id === id),
        },
        wire: {
          rpc: {
            serve: (topic, answer) => this.answers.set(topic, answer),
            send: (to, topic, body) => this.#rig.carry(this, to, topic, body),
          },
        },
      },
    );
    keyValues.start();
    return keyValues;
  }
}

/** The key-value store of a zone on simulated time and network. */
export class KvRig implements Disposable {
  readonly directory = mkdtempSync(join(tmpdir(), 'opsbro-kv-'));
  readonly clock = new FakeClock();
  readonly members: KvMember[] = [];
  /** Requests and their senders. */
  readonly letters: { readonly from: string; readonly ask: string }[] = [];
  /** Whether a request can pass between two members. */
  connects: (from: KvMember, to: KvMember) => boolean = () => true;

  join(name: string, writers: readonly string[] = []): KvMember {
    const member = new KvMember(this, name, writers);
    this.members.push(member);
    return member;
  }

  async carry(from: KvMember, to: RpcReceiver, topic: string, body: unknown): Promise<unknown> {
    this.letters.push({ from: from.view.metadata.name, ask: (body as { ask: string }).ask });
    const receiver = this.members.find(({ view }) => view.metadata.id === to.id);
    const isHeard = receiver?.isUp === true && this.connects(from, receiver);
    const sender = { id: from.view.metadata.id };
    const answer = isHeard
      ? receiver.answers.get(topic)?.(sender, JSON.parse(JSON.stringify(body)))
      : undefined;
    if (answer === undefined) throw new AppError('UNREACHABLE', 'Nobody answers.');
    return JSON.parse(JSON.stringify(answer));
  }

  [Symbol.dispose](): void {
    for (const { keyValues } of this.members) keyValues.stop();
    rmSync(this.directory, { recursive: true, force: true });
  }
}
