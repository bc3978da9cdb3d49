// Covers: server/alerting, server/ingest, agent/alerting, agent/uplink, agent/cluster
import { mkdirSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { canRunHosts } from '../hosts/support/can-run-hosts';
import { sh } from '../hosts/support/host';
import { must } from '../hosts/support/run';
import { callServer } from '../package/support/call-server';
import { Fleet } from './support/fleet';

const RESULTS = 'var/test-results/lost-sight';
const PATIENCE = { timeout: 420_000, interval: 1_000 };
/** Longer than the wait for nodes to reconnect, and the group wait after it. */
const QUIET_MS = 130_000;
const CHECK = '/etc/opsbro/packs/shop/checks/queue.yaml';
const WRITE_CHECK = `printf '%s\\n' 'summary: Queue' 'interval: 10s' "critical_if: file_exists('/srv/fault')" >${CHECK}`;
const PACK = `mkdir -p /etc/opsbro/packs/shop/checks; ${WRITE_CHECK}
  printf 'name: shop\\nversion: 1.0.0\\nsummary: Shop\\n' >/etc/opsbro/packs/shop/pack.yaml`;
const RESTART = 'systemctl restart opsbro-agent';
const DATA = '/var/lib/opsbro-server';
const FILLER = `${DATA}/filler`;

describe.skipIf(!canRunHosts)('lost sight', { timeout: 1_200_000 }, () => {
  const fleet = new Fleet();
  // The server's directory is a mount that only its host can see.
  const call = (procedure: string, input?: object) =>
    callServer(`/proc/${fleet.host('h1').leader()}/root${DATA}`, procedure, input);
  let read = 0;
  const unread = () =>
    fleet.changes
      .slice(read)
      .map(({ nodeName, check, to, isGone }) =>
        `${nodeName} ${check ?? 'node'} ${isGone ? 'closed' : to}`.trim(),
      )
      .sort();

  /** Waits for exactly these notifications. Returns their texts. */
  async function expectOnly(...expected: string[]): Promise<string> {
    try {
      await expect.poll(() => unread().length, PATIENCE).toBeGreaterThanOrEqual(expected.length);
      const texts = fleet.changes.slice(read).map(({ message }) => message);
      expect.soft(unread(), texts.join('\n')).toEqual(expected.sort());
      return texts.join('\n');
    } finally {
      read = fleet.changes.length;
    }
  }

  beforeAll(async () => {
    mkdirSync(RESULTS, { recursive: true });
    const configure = `${PACK}; printf '\\nraft: {enabled: true}\\n' >>/etc/opsbro/agent.yaml; ${RESTART}`;
    await fleet.start(
      ['h1', 'h2', 'h3', 'h4'].map((host) => ({ host, configure })),
      `${RESULTS}/webhook.jsonl`,
      241,
    );
    await fleet.act(
      'h1',
      `systemctl stop opsbro-server; cp -a ${DATA} /srv/data
      mount -t tmpfs -o size=1G tmpfs ${DATA}; cp -a /srv/data/. ${DATA}; systemctl start opsbro-server`,
    );
    await sleep(60_000);
  });
  afterAll(() => fleet.stop());

  test('a full server disk is notified, agents take over, and no node is down afterwards', async () => {
    await expectOnly();
    const filledMs = Date.now();
    await fleet.act('h1', `cat /dev/zero >${FILLER} || true`);
    expect(await expectOnly('server.alerting critical')).toMatch(/on h1 .* disk is full/);
    await fleet.act('h2', 'touch /srv/fault');
    await expectOnly('h1 linux.tmpfs warning', 'h2 shop.queue critical');
    expect((await fleet.host('h2').sh('opsbro alerts list')).output).toContain('shop.queue');
    await sleep(60_000);
    await fleet.act('h1', `rm ${FILLER}`);
    await expectOnly('server.alerting ok', 'h1 linux.tmpfs ok');
    await sleep(QUIET_MS);
    await expectOnly();
    const { rows } = await call('alerts.history', {});
    writeFileSync(`${RESULTS}/history.json`, JSON.stringify(rows, null, 2));
    // The set-up restarts the agents, which can open a brief alert of its own.
    const later = rows.filter(({ openedMs }) => openedMs >= filledMs);
    const history = later.map(({ title }) => title).join('\n');
    expect(history).toContain('disk is full');
    expect(history).not.toMatch(/down|reporting|stopped/);
  });

  test('a definition that stops loading, a lost Raft leader and a frozen agent are notified', async () => {
    await fleet.act('h1', 'opsbro raft bootstrap h1 h2 h3; opsbro raft wait-leader');
    const setRaft = async (isOn: boolean) => {
      for (const name of ['h2', 'h3'])
        await fleet.act(
          name,
          `sed -i 's/^raft:.*/raft: {enabled: ${isOn}}/' /etc/opsbro/agent.yaml; ${RESTART}`,
        );
    };
    await fleet.act('h3', `echo 'summary: [' >${CHECK}`);
    await setRaft(false);
    await fleet.act('h4', 'systemctl kill -s STOP opsbro-agent');
    expect(await expectOnly('h4 node critical')).toMatch(/h4: agent stopped\n.*frozen/);
    await fleet.act('h4', 'systemctl kill -s CONT opsbro-agent');
    const texts = await expectOnly(
      'h4 node ok',
      'h1 system.agent warning',
      'h3 shop.queue unknown',
    );
    expect(texts).toContain('Raft in default has no leader');
    expect(texts).toContain(`no longer loads: ${CHECK}`);
    await fleet.act('h3', WRITE_CHECK);
    await setRaft(true);
    await expectOnly('h1 system.agent ok', 'h3 shop.queue ok');
  });

  test('a clone is a critical alert, and the original keeps its alerts and its address', async () => {
    const [original, clone] = [fleet.host('h2'), fleet.host('h4')];
    await call('enrolment.revokeNode', { nodeId: await sh(clone, 'opsbro agent print id') });
    await fleet.act('h4', 'systemctl stop opsbro-agent; rm -r /var/lib/opsbro');
    await sleep(40_000);
    await fleet.act('h2', 'systemctl kill -s STOP opsbro-agent');
    await must('cp', '-a', `${original.root}/var/lib/opsbro`, `${clone.root}/var/lib/`);
    await fleet.act('h2', 'systemctl kill -s CONT opsbro-agent');
    await fleet.act('h4', 'systemctl start opsbro-agent');
    expect(await expectOnly('h2 server.quarantine critical')).toContain(clone.address);
    await fleet.act('h2', 'systemctl stop ssh');
    await expectOnly('h2 sshd.listens critical');
    const members = await sh(fleet.host('h3'), 'opsbro gossip members');
    expect(members.split('\n').find((line) => line.includes(original.address))).toContain('alive');

    const [{ nodeId, claimants }] = (await call('enrolment.waiting')).quarantined;
    const { id: duplicateId } = claimants.find(({ hostname }) => hostname === 'h2');
    await call('enrolment.resolveConflict', { nodeId, duplicateId });
    await expectOnly('h2 server.quarantine ok');
    await sleep(QUIET_MS);
    await expectOnly();
    await fleet.act('h2', 'systemctl start ssh; rm /srv/fault');
    await expectOnly('h2 sshd.listens ok', 'h2 shop.queue ok');
  });
});
