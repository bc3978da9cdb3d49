import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { deploymentHash } from '@/agent/uplink/pushed-packs/pack-peer-protocol';
import { PackPeerServer } from '@/agent/uplink/pushed-packs/pack-peer-server';
import { RevisionFolder } from '@/agent/uplink/pushed-packs/revision-folder';
import { verifiedDeployment } from '@/agent/uplink/pushed-packs/verify-deployment';
import { hashOfText } from '@/common/node/text-hash';
import type { PackDeployment, SignedPackDeployment } from '@/common/protocol/pack-deployments';
import { PushedRig } from './pushed-rig';

const limit = (value: number) => ({ 'box/parameters.yaml': `limit: ${value}\n` });
const FAULTY = { 'box/checks/a.yaml': 'summary: A\ncritical_if: "{{parameters.limit}} >"\n' };
const HOUR_MS = 3_600_000;

let rig: PushedRig;

beforeEach(async () => {
  rig = new PushedRig();
  await rig.open();
});
afterEach(() => rig[Symbol.dispose]());

const signed = (revision: number, files: Readonly<Record<string, string>>, scope = 'global') =>
  rig.sign(rig.order(revision, files, { scope, isForAll: true }));

const giver = () => new PackPeerServer(join(rig.directory, 'packs/pushed'));

/**
 * A peer offers a deployment but never delivers it.
 * @returns once it is requested, with a promise for the end of the attempt
 */
function offeredInVain(order: SignedPackDeployment): Promise<{ readonly over: Promise<void> }> {
  return new Promise((resolve) => {
    const texts = () => {
      resolve({ over });
      return new Promise<never>(() => undefined);
    };
    const over: Promise<void> = rig.offered(order, null, { source: { ...rig.source, texts } });
  });
}

test('a rejected revision is fetched once an hour, and its file list is not resent meanwhile', async () => {
  const faulty = signed(5, FAULTY);
  for (let count = 0; count < 3; count++) await rig.offered(faulty);
  expect(rig.asked).toHaveLength(1);
  expect(rig.pushed.refused()).toEqual([deploymentHash(faulty)]);
  await rig.clock.advance(HOUR_MS);
  await rig.offered(faulty);
  expect(rig.asked).toHaveLength(2);

  const good = signed(6, limit(2));
  await rig.told(good);
  const ask = { ask: 'orders', global: 0, own: 0 };
  expect(giver().answer(ask)).toMatchObject({ global: { text: good.text } });
  expect(giver().answer({ ...ask, refused: [deploymentHash(good)] })).toMatchObject({
    global: null,
  });
});

test('a peer that tampers with files or the signature cannot block the genuine revision', async () => {
  const order = signed(5, limit(5));
  rig.texts.set(hashOfText('limit: 5\n'), 'limit: 99\n');
  await rig.offered(order);
  await rig.offered({ ...order, signature: new Uint8Array(64) });
  rig.texts.set(hashOfText('limit: 5\n'), 'limit: 5\n');
  await rig.offered(order);
  expect(rig.limit).toBe(5);
});

test('a slow peer does not delay the server and times out after a minute', async () => {
  const slow = await offeredInVain(signed(5, limit(5)));
  const [standing] = await rig.told(signed(6, limit(6)));
  expect([standing?.revision, rig.limit]).toEqual([6, 6]);
  await slow.over;

  const next = signed(7, limit(7));
  const slower = await offeredInVain(next);
  await rig.clock.advance(60_000);
  await slower.over;
  await rig.offered(next);
  expect(rig.limit).toBe(7);
});

test("each level's file list is read once per request, however many files it asks for", async () => {
  const files = Object.fromEntries(
    Array.from({ length: 50 }, (_, at) => [`box/notes-${at}.md`, `note ${at}`]),
  );
  const own = { 'box/own.md': 'of the zone' };
  await rig.told(signed(5, files), signed(5, own, 'zone:lyon'));
  const texts = [...Object.values(files), ...Object.values(own)];
  using reads = vi.spyOn(RevisionFolder.prototype, 'running');
  expect(giver().answer({ ask: 'texts', hashes: texts.map(hashOfText) })).toEqual(texts);
  expect(reads).toHaveBeenCalledTimes(2);
});

test("a peer cannot change a node's zone, and revisions of different zones are not compared", async () => {
  await rig.told(null, signed(7, limit(7), 'zone:lyon'));
  const other = signed(8, limit(8), 'zone:oslo');
  await rig.offered(null, other, { zone: 'oslo' });
  expect([rig.limit, rig.pushed.running().own]).toEqual([7, 7]);
  const reasons = rig.log.lines.map(({ fields }) => String(fields.reason));
  expect(reasons).toContainEqual(expect.stringMatching(/zone:lyon is active here/));

  const running: PackDeployment = rig.order(7, limit(7), { scope: 'zone:lyon' });
  const [keyId = ''] = rig.pins;
  const around = { pins: rig.pins, nowMs: rig.clock.wallMs(), isHandedOn: false };
  const first = verifiedDeployment(signed(1, limit(1), 'zone:oslo'), {
    ...around,
    scope: 'zone:oslo',
    running: { order: running, keyId, sinceMs: 0 },
  });
  expect(first.revision).toBe(1);
});
