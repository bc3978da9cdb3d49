import { join } from 'node:path';
import { parseChannelUrl } from '@/common/alerting/channels/channel-settings';
import { systemClock as clock } from '@/common/node/system-clock';
import { openSecretCipher } from '@/server/access/secrets/secret-cipher';
import { saveChannel } from '@/server/alerting/channels/channel-store';
import { encryptChannel } from '@/server/alerting/channels/channel-values';
import type { Database } from '@/server/db/database';
import { openDatabase } from '@/server/db/open-database';
import { createBus } from '@/server/platform/live/bus';
import { faultsOf } from '../../server/alerting/problem-faults';
import { quietLog } from '../../support/test-database';

/** The server resets a report time that is more than ten minutes ahead. */
const AHEAD_MS = 590_000;

/**
 * Seeds the database of a stopped server with the problems that are slow to cause. The node `web`
 * stays live for ten minutes; `db`, `gateway` and the device `switch` are down.
 * @param failingUrl a webhook that rejects notifications
 */
export async function seedProblems(data: string, failingUrl: string): Promise<void> {
  const directory = join(data, 'server');
  const database = await openDatabase({
    directory: join(directory, 'pg'),
    clock,
    log: quietLog,
    onProgress: () => undefined,
    onFatal(error) {
      throw error;
    },
  });
  async function addChannel(id: string): Promise<void> {
    const cipher = openSecretCipher(directory);
    cipher.makeKey();
    const settings = parseChannelUrl(`webhook+${failingUrl}`);
    const terms = { severity: 'warning', tellsRecovery: true, hourlyMax: 1_000 } as const;
    const sealed = encryptChannel(cipher, id, settings);
    const channel = { id, name: id, kind: settings.kind, sealed, terms, isOn: true };
    await saveChannel(database, channel, clock.wallMs());
  }
  try {
    await addNodes(database);
    await addRollback(database);
    const rig = { database, clock, bus: createBus(), addChannel } as never;
    for (const source of [
      'alertmanager',
      'channel',
      'backup',
      'sample-store',
      'deployment',
      'patch-run',
      'patch-schedule',
    ])
      await faultsOf(rig)[source].fail();
    // A server without VictoriaMetrics would clear its status.
    await database.query(`CREATE RULE keep_status AS ON DELETE TO "JobState"
      WHERE old.job = 'sample-store' DO INSTEAD NOTHING`);
  } finally {
    await database.close();
  }
}

async function addNodes({ prisma }: Database): Promise<void> {
  const ahead = new Date(clock.wallMs() + AHEAD_MS);
  // A verdict of its peers ends the time that a node has to reconnect after the server's start.
  const offline = {
    lastReportAt: new Date(clock.wallMs() - 60_000),
    peerState: 'suspect',
    peerConfirmedAt: ahead,
  };
  const nodes = {
    web: { lastReportAt: ahead, load1: 0, checkCounts: [1, 0, 0, 0, 0, 0], checkSet: 'own' },
    db: offline,
    gateway: { ...offline, zone: 'edge' },
    switch: { ...offline, deviceState: 'down', checkCounts: [0, 0, 0, 0, 0, 2] },
  };
  for (const [id, node] of Object.entries(nodes)) {
    const publicKey = new Uint8Array(Buffer.from(id.padEnd(32)));
    await prisma.node.create({ data: { id, name: id, hostname: id, publicKey, ...node } });
  }
  const status = { state: 'critical', rank: 0, since: new Date(), output: '10,000 jobs wait' };
  const rest = { applies: true, reason: '', isFlapping: false, changePercent: 0, sequence: 1 };
  await prisma.nodeCheck.create({
    data: { nodeId: 'web', check: 'own.queue', pack: 'own', epoch: 'run', ...status, ...rest },
  });
}

/** In a scope of its own, so that monitors and rules deploy normally. */
async function addRollback({ prisma }: Database): Promise<void> {
  const now = new Date();
  const host = { nodeId: 'web', wave: 1, state: 'failed', since: now, reason: '', known: {} };
  const rollout = { scope: 'zone:old', revision: 2, base: 1, plan: {}, state: 'undone', wave: 1 };
  const by = { author: 'Ada', authorId: 'u1', reason: 'nginx stopped on web.' };
  await prisma.packRollout.create({
    data: { ...rollout, ...by, heldMs: 0, createdAt: now, lookedAt: now, nodes: { create: host } },
  });
}
