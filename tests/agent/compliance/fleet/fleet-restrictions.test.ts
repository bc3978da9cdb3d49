// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { RpcHandler } from '@/agent/cluster/peer-rpc';
import { FleetRestrictions } from '@/agent/compliance/safeguards/fleet/fleet-restrictions';
import { writeServerFile } from '@/agent/uplink/server-file';
import { seededRandom } from '@/common/base/random';
import { signerOfSeed } from '@/common/node/ed25519';
import { signSwitch, switchKeyId } from '@/common/node/switch-signature';
import type { NodeWaiver, SignedSwitch } from '@/common/protocol/enforcement-config';
import { SmallCluster, viewOf } from '../../reporting/small-cluster';
import { ComplianceRig, rulePack } from '../compliance-rig';

const PAUSE = { by: 'Olga', reason: 'bad push', atMs: 1 };
const PAUSED = 'the fleet is paused by Olga: bad push';
const HOUR_MS = 3_600_000;
const RULES = `summary: x
mode: enforce
interval: 24h
rules:
  - {name: one, file-content: {file: /etc/one, content: new}}
  - {name: two, file-content: {file: /etc/two, content: new}}
`;

let rig: ComplianceRig;
let orders: FleetRestrictions;
let open: ComplianceRig['open'];
let answer: RpcHandler;
let groups: string[];
let sent: unknown[];
let state: 'connected' | 'connecting';

function signed(serial: number, pause: typeof PAUSE | null, key = 1): SignedSwitch {
  const { publicKey, sign } = signerOfSeed(new Uint8Array(32).fill(key));
  return signSwitch(
    { serial, pause },
    { sign: (bytes) => ({ publicKey, signature: sign(bytes) }) },
  );
}

function believe(key: number): void {
  writeServerFile(rig.machine.at('/data'), {
    server: '',
    keys: [switchKeyId(signed(1, null, key))],
  });
}

function start(): void {
  const { clock, log, machine } = rig;
  const uplink = { follow: () => undefined, status: () => ({ state, serverUrl: 'ws://server' }) };
  const membership = new SmallCluster();
  membership.views.push(viewOf('peer', 'alive'));
  const rpc = {
    send: async (_to: unknown, _topic: string, body: unknown) => void sent.push(body),
    serve(_topic: string, given: RpcHandler) {
      answer = given;
    },
  };
  orders = new FleetRestrictions(
    { clock, log, uplink, random: seededRandom(1), config: { dataDirectory: machine.at('/data') } },
    { cluster: { membership, wire: { rpc } }, groups: { names: () => new Set(groups) } },
  );
  open = rig.start(orders);
  orders.start();
}

async function stop(): Promise<void> {
  orders.stop();
  await open.compliance.stop();
}

/** Restarts without a reachable server. */
async function restart(): Promise<void> {
  await stop();
  start();
  await rig.clock.advance(10_000);
}

async function run() {
  open.compliance.load([rulePack({ files: RULES })]);
  return (await open.compliance.run('files')).rules;
}

const states = async () => (await run()).map((rule) => rule.state);
const fromServer = (order: SignedSwitch | null) => orders.take({ switch: order, waivers: [] }, 0);
const fromPeer = (held: unknown) => answer({ id: 'peer' }, { held });

function waive(given: Partial<NodeWaiver>, skewMs = 0): void {
  const expiresMs = rig.clock.wallMs() - skewMs + HOUR_MS;
  const waiver = { rules: 'test.files', rule: 'one', group: '', expiresMs, ...given };
  orders.take({ switch: null, waivers: [waiver] }, skewMs);
}

beforeEach(() => {
  rig = new ComplianceRig();
  [groups, sent, state] = [[], [], 'connected'];
  believe(1);
  start();
});
afterEach(async () => {
  await stop();
  await rig.stop();
});

test('a pause survives a restart and is lifted by newer configuration from any source', async () => {
  fromServer(signed(5, PAUSE));
  await restart();
  expect((await run())[0]).toMatchObject({ state: 'drifted', reason: PAUSED });
  expect(rig.machine.text('/etc/one')).toBeUndefined();
  fromPeer(signed(6, null));
  expect(await states()).toEqual(['fixed', 'fixed']);
});

test.each([
  ['an earlier resume', signed(4, null)],
  ['a resume under another key', signed(6, null, 2)],
  ['a resume with its number raised', { ...signed(4, null), text: signed(6, null).text }],
  ['a key that is only claimed', { ...signed(6, null, 2), publicKey: signed(6, null).publicKey }],
  ['the word that nobody ever paused', null],
])('%s lifts no pause, from a peer or in a session', async (_, order) => {
  fromServer(signed(5, PAUSE));
  await restart();
  expect(fromPeer(order)).toEqual({ held: signed(5, PAUSE) });
  fromServer(order);
  expect(open.pause.reason()).toBe(PAUSED);
});

test('a local pause and force-audit are independent of the fleet pause', () => {
  fromServer(signed(5, PAUSE));
  open.pause.resume();
  expect(open.pause.reason()).toBe(PAUSED);
  open.pause.pause('root');
  fromServer(signed(6, null));
  expect(open.pause.reason()).toBe('changes are paused: root');
  open.pause.resume();
  rig.machine.put('/owner/force-audit', '');
  fromServer(signed(7, null));
  expect(open.pause.reason()).toContain('force-audit');
});

test('a corrupt file acts as a pause that only the server lifts', async () => {
  rig.machine.put('/data/compliance/switch.json', '{"he');
  await restart();
  fromPeer(signed(4, null));
  expect(open.pause.reason()).toContain('is corrupt');
  fromServer(null);
  await restart();
  expect(open.pause.reason()).toBeUndefined();
});

test('only the server can supersede configuration signed by a retired key, at any revision', () => {
  fromPeer(signed(9e15, PAUSE));
  believe(2);
  fromPeer(signed(6, null, 2));
  expect(open.pause.reason()).toBe(PAUSED);
  fromServer(signed(6, null, 2));
  expect(open.pause.reason()).toBeUndefined();
});

test('a starting agent enforces nothing until it could have learned of a pause', async () => {
  open.compliance.load([rulePack({ files: RULES, look: RULES.replace('enforce', 'audit') })]);
  const running = open.compliance.run('files');
  for (let look = 0; look < 20; look++) await open.compliance.run('look');
  fromServer(signed(5, PAUSE));
  expect((await running).rules.map(({ reason }) => reason)).toEqual([PAUSED, PAUSED]);
});

test('updates are pushed to peers briefly, and pulled only without a server', async () => {
  await rig.clock.advance(60_000);
  expect(sent).toEqual([]);
  fromServer(signed(5, PAUSE));
  await rig.clock.advance(60_000);
  expect(sent.splice(0)).toEqual(Array(6).fill({ held: signed(5, PAUSE) }));
  state = 'connecting';
  await rig.clock.advance(60_000);
  expect(sent).toHaveLength(15);
});

test.each([0, 5 * HOUR_MS, -5 * HOUR_MS])(
  'a waived rule is only audited until the waiver expires, with clock skew of %i ms',
  async (skewMs) => {
    waive({}, skewMs);
    await restart();
    const reason = expect.stringContaining('waived until');
    expect(await run()).toMatchObject([
      { state: 'drifted', reason, differences: [{}] },
      { state: 'fixed' },
    ]);
    expect((await open.compliance.plan())[0]?.planned).toMatchObject([{ refusal: reason }]);
    expect(rig.machine.text('/etc/one')).toBeUndefined();
    open.compliance.load([]);
    await rig.clock.advance(HOUR_MS);
    expect(await states()).toEqual(['fixed', 'compliant']);
  },
);

test('a group waiver applies while the node is in the group', async () => {
  waive({ rule: '', group: 'db' });
  groups = ['db'];
  expect(await states()).toEqual(['drifted', 'drifted']);
  groups = [];
  expect(await states()).toEqual(['fixed', 'fixed']);
});

test('a generator waiver does not apply to a rule file of the same name', () => {
  waive({ rules: 'test.generators.files' });
  expect(open.waivers.generators('test.files', 'one')).toContain('waived');
  expect(open.waivers.compliance('test.files', 'one')).toBeUndefined();
});
