import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { machineFacts } from '@/agent/uplink/enrol/machine-facts';
import { AppError } from '@/common/base/errors';
import { isSignedBy, signerOfSeed } from '@/common/node/ed25519';
import { type EnrolmentRequest, enrolmentTranscript } from '@/common/protocol/enrolment';
import { parseJoinString } from '@/common/protocol/join-string';
import { PROTOCOL } from '@/common/protocol/version';
import { createNodeAdmitter, type NodeAdmitter } from '@/server/ingest/enrolment/admit-node';
import { createRejectionLog } from '@/server/ingest/enrolment/rejection-log';
import { createBus } from '@/server/platform/live/bus';
import { createTimelineStore } from '@/server/platform/timeline/timeline-store';
import { FakeClock } from '../../../support/fake-clock';
import { recordedHost } from '../../../support/recorded-host';
import { quietLog } from '../../../support/test-database';
import { admin, startTestServer, type TestServer } from '../../../support/test-server';

const ROUNDS = Number(process.env.OPSBRO_TEST_ROUNDS ?? 5);
const AT_ONCE = 200;

const NONCES = {
  agentNonce: new Uint8Array(32),
  serverNonce: new Uint8Array(32),
  binding: new Uint8Array(),
};

const factsJson = JSON.stringify(machineFacts(recordedHost('debian-12-vm')));

let server: TestServer;
const clock = new FakeClock(Date.now());
let admitter: NodeAdmitter;
beforeAll(async () => {
  server = await startTestServer();
  const { audit } = server.services;
  const refusals = createRejectionLog({ audit, clock, log: quietLog });
  const { database } = server;
  const entries = createTimelineStore(database);
  admitter = createNodeAdmitter({ database, audit, entries, refusals, bus: createBus(), clock });
});
afterAll(() => server[Symbol.asyncDispose]());

/** A request from a distinct host with the shared join string. */
function requestOf(joinString: string): EnrolmentRequest {
  const { tokenId, seed } = parseJoinString(joinString);
  const own = signerOfSeed(new Uint8Array(randomBytes(32)));
  const claim = { tokenId, publicKey: own.publicKey, factsJson };
  const said = enrolmentTranscript(NONCES, claim);
  return {
    ...claim,
    protocol: PROTOCOL,
    agentVersion: '0.1.0',
    tokenSignature: signerOfSeed(seed).sign(said),
    signature: own.sign(said),
  };
}

function admit(request: EnrolmentRequest) {
  return admitter.admit(request, '192.0.2.1', (key) => {
    const said = enrolmentTranscript(NONCES, request);
    if (isSignedBy(key, said, request.tokenSignature)) return;
    throw new AppError('UNAUTHENTICATED', 'The signature does not match the key.');
  });
}

test(
  `a single-use join string enrols exactly one of ${AT_ONCE} hosts in each of ${ROUNDS} rounds`,
  async () => {
    for (let round = 0; round < ROUNDS; round++) {
      // Each round advances the admission clock by a minute, but not the server clock.
      const expiresInMs = 24 * 3_600_000;
      const { joinString, tokenId } = await server.as(admin).enrolment.create({ expiresInMs });
      const requests = Array.from({ length: AT_ONCE }, () => requestOf(joinString));
      const results = await Promise.allSettled(requests.map(admit));
      expect(results.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
      const { prisma } = server.database;
      expect(await prisma.node.count({ where: { enrolmentTokenId: tokenId } })).toBe(1);
      expect(await prisma.enrolmentToken.findUnique({ where: { id: tokenId } })).toMatchObject({
        uses: 1,
      });
      const refused = await prisma.auditEntry.count({
        where: { target: `enrolment-token:${tokenId}`, action: 'node.enrol-refused' },
      });
      expect(refused).toBe(AT_ONCE - 1);
      await clock.advance(60_000);
    }
  },
  30_000 * ROUNDS,
);

test('a flood of rejections logs the first 300 per minute and one summary row', async () => {
  await clock.advance(60_000);
  const { joinString, tokenId } = await server.as(admin).enrolment.create({});
  await server.as(admin).enrolment.revokeToken({ tokenId });
  const { prisma } = server.database;
  const rows = () => prisma.auditEntry.count({ where: { action: 'node.enrol-refused' } });
  const before = await rows();
  const flood = Array.from({ length: 320 }, () => requestOf(joinString));
  await Promise.allSettled(flood.map(admit));
  expect((await rows()) - before).toBe(300);
  await clock.advance(60_000);
  await Promise.allSettled([admit(requestOf(joinString))]);
  expect((await rows()) - before).toBe(302);
  const [told] = await prisma.auditEntry.findMany({ where: { target: 'enrolment' } });
  expect(told?.after).toEqual({ refusedWithoutARow: 20 });
});

test('attempts with forged tokens are logged as one count per minute', async () => {
  await clock.advance(60_000);
  const { joinString } = await server.as(admin).enrolment.create({});
  const { prisma } = server.database;
  const rows = () => prisma.auditEntry.count({ where: { action: 'node.enrol-refused' } });
  const before = await rows();
  const madeUp = (id: number) => ({ ...requestOf(joinString), tokenId: `madeup${id}` });
  const ids = Array.from({ length: 50 }, (_, id) => id);
  await Promise.allSettled(ids.map((id) => admit(madeUp(id))));
  expect((await rows()) - before).toBe(0);
  await clock.advance(60_000);
  await Promise.allSettled(ids.map((id) => admit(madeUp(id))));
  expect((await rows()) - before).toBe(1);
  const [told] = await prisma.auditEntry.findMany({ orderBy: { seq: 'desc' }, take: 1 });
  expect(told?.after).toEqual({ withUnknownToken: 50 });
});
