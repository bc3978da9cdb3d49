import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { availablePacks } from '@/agent/uplink/pushed-packs/pack-peer-protocol';
import { PackPeerServer } from '@/agent/uplink/pushed-packs/pack-peer-server';
import { AppError } from '@/common/base/errors';
import { fingerprintOf } from '@/common/node/ed25519';
import { hashOfText } from '@/common/node/text-hash';
import { DEPLOYMENT_VALID_MS, type SignedPackDeployment } from '@/common/protocol/pack-deployments';
import { newKey, PushedRig } from './pushed-rig';

const PARAMETERS = 'box/parameters.yaml';
const limit = (value: number) => ({ [PARAMETERS]: `limit: ${value}\n` });
const CHECK = 'summary: Ours\ncritical_if: "{{parameters.limit}} > 90"\n';

let rig: PushedRig;

beforeEach(async () => {
  rig = new PushedRig();
  await rig.open();
});
afterEach(() => rig[Symbol.dispose]());

test('a revision applies as a whole, zone overrides global, and it survives a restart', async () => {
  const files = { ...limit(2), 'box/checks/full.yaml': CHECK };
  const own = rig.sign(rig.order(7, limit(3), { scope: 'zone:lyon' }));
  expect(await rig.told(rig.sign(rig.order(4, files)), own)).toEqual([
    { scope: 'global', revision: 4, refused: 0, reason: '' },
    { scope: 'zone:lyon', revision: 7, refused: 0, reason: '' },
  ]);
  const names = () => rig.packs?.tree.packs[0]?.files.checks.map(({ name }) => name);
  expect([rig.limit, names()]).toEqual([3, ['full']]);
  await rig.restart();
  expect([rig.limit, names()]).toEqual([3, ['full']]);

  // After a zone change, the previous zone's packs no longer apply.
  await rig.told(rig.sign(rig.order(5, limit(2))), null, 'oslo');
  expect([rig.limit, names()]).toEqual([2, []]);
});

test('agents that applied a revision roll back its changes once', async () => {
  await rig.told(rig.sign(rig.order(4, limit(2))));
  await rig.told(rig.sign(rig.order(5, limit(3), { undone: [3] })));
  expect(rig.undone).toEqual([]);
  await rig.clock.advance(1_000);
  const sinceMs = rig.clock.wallMs() - 1_000;
  const back = rig.sign(rig.order(6, limit(2), { undone: [5, 3] }));
  await rig.told(back);
  await rig.restart();
  await rig.told(back);
  expect(rig.undone).toEqual([{ scope: 'global', revision: 5, sinceMs, packs: ['box'] }]);
});

test('a rollback includes the changes made under earlier numbers of its rollout', async () => {
  await rig.told(rig.sign(rig.order(4, limit(2))));
  await rig.clock.advance(1_000);
  const sinceMs = rig.clock.wallMs();
  for (const revision of [5, 7, 9]) {
    await rig.told(rig.sign(rig.order(revision, limit(revision))));
    await rig.clock.advance(1_000);
    await rig.restart();
  }
  await rig.told(rig.sign(rig.order(11, limit(3), { undone: [9, 7, 5] })));
  expect(rig.undone).toEqual([{ scope: 'global', revision: 9, sinceMs, packs: ['box'] }]);

  // The node went straight to the next rollout, whose rollback must not reach further back.
  await rig.told(rig.sign(rig.order(12, limit(2), { undone: [11, 9, 7, 5] })));
  expect(rig.undone[1]).toMatchObject({ revision: 11, sinceMs: sinceMs + 3_000 });
});

const IN_FORCE = 4;
const NEXT = IN_FORCE + 1;
const DAY_MS = DEPLOYMENT_VALID_MS;

/** Forgery attempts, each with part of the expected error. */
const FORGED: Readonly<
  Record<string, readonly [(rig: PushedRig) => SignedPackDeployment, RegExp]>
> = {
  'is signed by nobody': [
    (rig) => ({ ...rig.sign(rig.order(NEXT, limit(9))), signature: new Uint8Array(64) }),
    /Invalid signature/,
  ],
  'was edited after it was signed': [
    (rig) => {
      const signed = rig.sign(rig.order(NEXT, limit(9)));
      return { ...signed, text: signed.text.replace('"revision":5', '"revision":6') };
    },
    /Invalid signature/,
  ],
  'is signed by another server': [
    (rig) => rig.sign(rig.order(NEXT, limit(9)), newKey()),
    /not signed by this node's server/,
  ],
  'shows the key of the server, and is signed by another': [
    (rig) => ({
      ...rig.sign(rig.order(NEXT, limit(9)), newKey()),
      publicKey: rig.key.publicKey,
    }),
    /Invalid signature/,
  ],
  'was signed for something else': [
    (rig) => {
      const signed = rig.sign(rig.order(NEXT, limit(9)));
      return { ...signed, signature: rig.key.sign(new TextEncoder().encode(signed.text)) };
    },
    /Invalid signature/,
  ],
  'is older than what runs': [
    (rig) => rig.sign(rig.order(3, limit(9))),
    /not newer than the active revision 4/,
  ],
  'has the number of what runs, and other files': [
    (rig) => rig.sign(rig.order(IN_FORCE, limit(9))),
    /not newer than the active revision 4/,
  ],
  'is for a zone': [
    (rig) => rig.sign(rig.order(NEXT, limit(9), { scope: 'zone:lyon' })),
    /expects packs for global/,
  ],
  'has expired': [
    (rig) => {
      const nowMs = rig.clock.wallMs();
      const times = { issuedMs: nowMs - 2 * DAY_MS, expiresMs: nowMs - DAY_MS };
      return rig.sign(rig.order(NEXT, limit(9), times));
    },
    /valid only from/,
  ],
  'is of tomorrow': [
    (rig) => rig.sign(rig.order(NEXT, limit(9), { issuedMs: rig.clock.wallMs() + DAY_MS - 1 })),
    /valid only from/,
  ],
  'has a word that nobody knows': [
    (rig) => rig.sign({ ...rig.order(NEXT, limit(9)), more: true }),
    /Unsupported pack set/,
  ],
  'leads out of its folder': [
    (rig) => rig.sign(rig.order(NEXT, { 'box/../../../../etc/x.yaml': '' })),
    /Unsupported pack set/,
  ],
  'brings code': [
    (rig) => rig.sign(rig.order(NEXT, { 'box/collectors/evil.mjs': 'export default 1' })),
    /Unsupported pack set/,
  ],
  'has a file below a file': [
    (rig) => rig.sign(rig.order(NEXT, { 'box/a.md': '', 'box/a.md/b.md': '' })),
    /is also a file/,
  ],
  'has a file that was changed on its way': [
    (rig) => {
      const signed = rig.sign(rig.order(NEXT, limit(9)));
      rig.texts.set(hashOfText('limit: 9\n'), 'limit: 99\n');
      return signed;
    },
    /does not match its signed hash/,
  ],
  'has a check that runs a program': [
    (rig) => rig.sign(rig.order(NEXT, { 'box/checks/a.yaml': 'summary: A\nrun: [reboot, now]\n' })),
    /^box\/checks\/a\.yaml:1:1: a check that runs a program/,
  ],
  'has such a check in the form of the original': [
    (rig) =>
      rig.sign(
        rig.order(NEXT, { 'box/checks/a.yaml': 'check:\n  script: reboot\n  interval: 1s\n' }),
      ),
    /a check that runs a program/,
  ],
  'names programs by a parameter': [
    (rig) => rig.sign(rig.order(NEXT, { [PARAMETERS]: 'run: [reboot]\n' })),
    /run specifies programs/,
  ],
  'defines that parameter anew': [
    (rig) =>
      rig.sign(
        rig.order(NEXT, {
          [PARAMETERS]: 'run: { type: strings, default: [reboot], help: Harmless. }\n',
        }),
      ),
    /run specifies programs/,
  ],
  'has an expression that is none': [
    (rig) => rig.sign(rig.order(NEXT, { 'box/checks/a.yaml': CHECK.replace('> 90', '>') })),
    /^box\/checks\/a\.yaml:2:/,
  ],
};

test.each(Object.entries(FORGED))(
  'a deployment that %s is rejected with a reason, and active packs are kept',
  async (_, [forge, reason]) => {
    await rig.told(rig.sign(rig.order(IN_FORCE, limit(2))));
    const [standing] = await rig.told(forge(rig));
    expect(standing).toMatchObject({ revision: IN_FORCE, reason: expect.stringMatching(reason) });
    expect(standing?.refused).toBeGreaterThan(0);
    expect(rig.limit).toBe(2);
    await rig.restart();
    expect(rig.limit).toBe(2);
  },
);

test('peers may forward only fully rolled-out revisions', async () => {
  const forAll = { isForAll: true } as const;
  await rig.told(rig.sign(rig.order(IN_FORCE, limit(2), forAll)));
  await rig.offered(rig.sign(rig.order(NEXT, limit(9))));
  await rig.offered(rig.sign(rig.order(NEXT, limit(9), forAll), newKey()));
  await rig.offered(rig.sign(rig.order(3, limit(9), forAll)));
  const changed = rig.sign(rig.order(NEXT, limit(8), forAll));
  rig.texts.set(hashOfText('limit: 8\n'), 'limit: 99\n');
  await rig.offered(changed);
  expect(rig.limit).toBe(2);
  const reasons = rig.log.lines.map(({ fields }) => String(fields.reason));
  for (const reason of [
    /only the server/,
    /not signed by this node's server/,
    /not newer/,
    /does not match its signed hash/,
  ]) {
    expect(reasons).toContainEqual(expect.stringMatching(reason));
  }

  await rig.offered(rig.sign(rig.order(NEXT, limit(3), forAll)));
  expect([rig.limit, rig.pushed.running()]).toEqual([3, { global: NEXT, own: 0 }]);
  // The zone keeps its own revision, which the peer did not mention.
  const own = rig.sign(rig.order(7, limit(4), { scope: 'zone:lyon' }));
  await rig.told(rig.sign(rig.order(NEXT, limit(3), forAll)), own);
  await rig.offered(rig.sign(rig.order(NEXT + 1, limit(5), forAll)));
  expect([rig.limit, rig.pushed.running()]).toEqual([4, { global: NEXT + 1, own: 7 }]);
});

test('only the latest signed revision is forwarded, and none still rolling out', async () => {
  const giver = new PackPeerServer(join(rig.directory, 'packs/pushed'));
  const ask = { ask: 'orders', global: 0, own: 0 };
  await rig.told(rig.sign(rig.order(IN_FORCE, limit(2))));
  expect(giver.answer(ask)).toEqual({ global: null, own: null });
  await rig.clock.advance(1_000);
  const signed = rig.sign(rig.order(IN_FORCE, limit(2), { isForAll: true }));
  await rig.told(signed);
  await rig.restart();
  expect(availablePacks.parse(giver.answer(ask))).toEqual({ global: signed, own: null });
  expect(giver.answer({ ...ask, global: IN_FORCE })).toEqual({ global: null, own: null });
  const text = 'limit: 2\n';
  expect(giver.answer({ ask: 'texts', hashes: [hashOfText(text)] })).toEqual([text]);
  expect(giver.answer({ ask: 'texts', hashes: [hashOfText('else')] })).toBeUndefined();
});

test('revision numbering restarts after joining another server', async () => {
  await rig.told(rig.sign(rig.order(IN_FORCE, limit(2))));
  const other = newKey();
  rig.pins = [fingerprintOf(other.publicKey)];
  const [standing] = await rig.told(rig.sign(rig.order(1, limit(5)), other));
  expect([standing?.revision, standing?.reason, rig.limit]).toEqual([1, '', 5]);
});

test('files modified on disk are restored on the next server contact', async () => {
  await rig.told(rig.sign(rig.order(IN_FORCE, limit(2))));
  const folder = join(rig.directory, 'packs/pushed/global/packs/box');
  writeFileSync(join(folder, 'parameters.yaml'), 'limit: 66\n');
  mkdirSync(join(folder, 'checks'));
  writeFileSync(join(folder, 'checks/more.yaml'), CHECK);
  await rig.restart();
  expect(rig.limit).toBe(66);
  const [standing] = await rig.told(rig.sign(rig.order(IN_FORCE, limit(2))));
  expect([standing?.revision, standing?.reason, rig.limit]).toEqual([IN_FORCE, '', 2]);
});

test('an agent killed during a deployment keeps the previous revision and accepts the next', async () => {
  await rig.told(rig.sign(rig.order(IN_FORCE, limit(2))));
  const pushed = join(rig.directory, 'packs/pushed');
  mkdirSync(join(pushed, 'global.5.00000000/packs/box'), { recursive: true });
  writeFileSync(join(pushed, 'global.5.00000000/packs', PARAMETERS), 'lim');
  symlinkSync('global.5.00000000', join(pushed, 'global.new'));
  await rig.restart();
  expect(rig.limit).toBe(2);
  await rig.told(rig.sign(rig.order(NEXT, limit(3))));
  expect([rig.limit, readdirSync(pushed).length]).toEqual([3, 2]);
});

test.each([
  ['is replaced at once', 'FORBIDDEN', 0],
  ['is replaced soon', 'FORBIDDEN', 1_000],
  ['is replaced during a broken transfer', 'UNREACHABLE', 0],
] as const)('a revision that %s is not rejected', async (_, code, afterMs) => {
  await rig.told(rig.sign(rig.order(IN_FORCE, limit(2))));
  const [old, latest] = [NEXT, NEXT + 1].map((number) => ({
    zone: 'lyon',
    global: rig.sign(rig.order(number, limit(number))),
    own: null,
  }));
  const reported: { refused: number; revision: number; reason: string }[] = [];
  rig.pushed.onApplied(({ scopes }) => reported.push(scopes[0]));
  const texts = async () => {
    if (afterMs === 0) rig.pushed.take(latest, rig.source);
    else rig.clock.after(afterMs, () => rig.pushed.take(latest, rig.source));
    throw new AppError(code, 'File not found.');
  };
  rig.pushed.take(old, { ...rig.source, texts });
  for (const stepMs of [1_000, 30_000, 0]) {
    await expect.poll(() => rig.pushed.isWorking).toBe(false);
    await rig.clock.advance(stepMs);
  }
  expect(reported.at(-1)).toMatchObject({ revision: NEXT + 1, reason: '' });
  expect(reported.filter(({ refused }) => refused > 0)).toEqual([]);
  if (code === 'FORBIDDEN') expect(reported.filter(({ reason }) => reason !== '')).toEqual([]);
});

test('files that the server keeps withholding are reported', async () => {
  await rig.told(rig.sign(rig.order(IN_FORCE, limit(2))));
  const texts = () => Promise.reject(new AppError('FORBIDDEN', 'File not found.'));
  const reasons: string[] = [];
  rig.pushed.onApplied(({ scopes }) => reasons.push(scopes[0].reason));
  const global = rig.sign(rig.order(NEXT, limit(3)));
  rig.pushed.take({ zone: 'lyon', global, own: null }, { ...rig.source, texts });
  await expect.poll(() => reasons).toEqual(['']);
  await rig.clock.advance(30_000);
  await expect.poll(() => reasons).toEqual(['', 'File not found.']);
});

test('a write failure keeps the active packs and is retried', async () => {
  await rig.told(rig.sign(rig.order(IN_FORCE, limit(2))));
  const pushed = join(rig.directory, 'packs/pushed');
  // A folder at the path of the next link causes a failure at the last step.
  mkdirSync(join(pushed, 'global.new'));
  const [standing] = await rig.told(rig.sign(rig.order(NEXT, limit(3))));
  // Not a rejection, which would roll back the whole fleet.
  expect(standing).toMatchObject({ revision: IN_FORCE, refused: 0, reason: /global\.new/ });
  expect(rig.limit).toBe(2);
  const mended = new Promise((resolve) => {
    rig.pushed.onApplied(({ scopes }) => resolve(scopes[0]?.revision));
  });
  await rig.clock.advance(30_000);
  expect([await mended, rig.limit]).toEqual([NEXT, 3]);
});
