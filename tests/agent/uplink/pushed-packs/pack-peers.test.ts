import { afterEach, beforeEach, expect, test } from 'vitest';
import type { RpcHandler } from '@/agent/cluster/peer-rpc';
import { PackPeers } from '@/agent/uplink/pushed-packs/pack-peers';
import type { UplinkStatus } from '@/agent/uplink/uplink-status';
import { AppError } from '@/common/base/errors';
import { seededRandom } from '@/common/base/random';
import type { MemberState, MemberView } from '@/common/fleet/member';
import { viewOf } from '../../../support/member-view';
import { PushedRig } from './pushed-rig';

type Standing = Pick<UplinkStatus, 'state' | 'reason'>;

const CONNECTED: Standing = { state: 'connected', reason: '' };
const ALONE: Standing = { state: 'waiting', reason: 'connect ECONNREFUSED' };
const LIMIT = { 'box/parameters.yaml': 'limit: 5\n' };
/** Long enough for both to detect the server outage and for one to send a request. */
const WHILE_MS = 60_000;

/** One of two agents whose gossip zone has a different name on the server. */
class Neighbour implements Disposable {
  readonly rig = new PushedRig();
  readonly view: MemberView;
  standing = ALONE;
  /** As the other one sees it. */
  state: MemberState = 'alive';
  other: Neighbour | undefined;
  letters = 0;
  readonly #answers = new Map<string, RpcHandler>();
  readonly #peers: PackPeers;

  constructor(number: number) {
    this.view = viewOf(number, { metadata: { zone: 'site' } });
    const { clock, log, directory, pushed } = this.rig;
    const members = () => [this.view, ...(this.other === undefined ? [] : [this.other.seen])];
    this.#peers = new PackPeers({
      ...{ clock, log, random: seededRandom(number), packs: pushed },
      directory: `${directory}/packs/pushed`,
      uplink: { status: () => this.standing },
      cluster: {
        serverZone: 'lyon',
        membership: {
          self: this.view,
          members,
          find: (id) => members().find(({ metadata }) => metadata.id === id),
        },
        wire: {
          rpc: {
            serve: (topic, answer) => this.#answers.set(topic, answer),
            send: async (_, topic, body) => this.#send(topic, body),
          },
        },
      },
    });
  }

  get seen(): MemberView {
    return { ...this.view, state: this.state };
  }

  async start(): Promise<void> {
    await this.rig.open();
    this.#peers.start();
  }

  #send(topic: string, body: unknown): unknown {
    this.letters++;
    const from = { id: this.view.metadata.id };
    const listens = this.other === undefined ? undefined : this.other.#answers.get(topic);
    const answer = listens?.(from, JSON.parse(JSON.stringify(body)));
    if (answer === undefined) throw new AppError('UNREACHABLE', 'nobody answers');
    return answer;
  }

  [Symbol.dispose](): void {
    this.#peers.stop();
    this.rig[Symbol.dispose]();
  }
}

let giver: Neighbour;
let asker: Neighbour;

beforeEach(async () => {
  [giver, asker] = [new Neighbour(1), new Neighbour(2)];
  [giver.other, asker.other] = [asker, giver];
  asker.rig.pins = giver.rig.pins;
  await giver.start();
  await asker.start();
  const { rig } = giver;
  const forAll = { isForAll: true } as const;
  const own = rig.order(3, LIMIT, { ...forAll, scope: 'zone:lyon' });
  await rig.told(rig.sign(rig.order(4, LIMIT, forAll)), rig.sign(own));
});
afterEach(() => {
  for (const each of [giver, asker]) each[Symbol.dispose]();
});

async function pass(): Promise<void> {
  for (let passedMs = 0; passedMs < WHILE_MS; passedMs += 10_000) {
    await giver.rig.clock.advance(10_000);
    await asker.rig.clock.advance(10_000);
  }
}

const running = () => asker.rig.pushed.running();

test('an agent without a server gets the packs of its server-assigned zone from a peer', async () => {
  await pass();
  await expect.poll(running).toEqual({ global: 4, own: 3 });
});

test('peers share no packs while the server is reachable or just after', async () => {
  giver.standing = CONNECTED;
  await pass();
  giver.standing = ALONE;
  await asker.rig.clock.advance(10_000);
  expect(asker.letters).toBeGreaterThan(1);
  expect(running()).toEqual({ global: 0, own: 0 });
  await pass();
  await expect.poll(running).toEqual({ global: 4, own: 3 });
});

test.each(['left', 'dead'] as const)('a member that is %s gets no packs', async (state) => {
  asker.state = state;
  await pass();
  expect(asker.letters).toBeGreaterThan(1);
  expect(running()).toEqual({ global: 0, own: 0 });
});

test.each<Standing>([
  { state: 'refused', reason: 'This node was shut out.' },
  { state: 'waiting', reason: 'Waiting for approval: an admin lets this node in.' },
])('an agent whose server responds "$reason" does not ask peers', async (standing) => {
  asker.standing = standing;
  await pass();
  expect(asker.letters).toBe(0);
});
