import { deviceSettings } from '@/common/monitoring/devices/device';
import { rolledBackText } from '@/common/packs/rollout';
import { patchPlan } from '@/common/patching/patch-run';
import {
  deleteExternalAlerts,
  resolveExternalAlerts,
  saveExternalAlerts,
} from '@/server/alerting/external-alert-store';
import { addRuleEvents } from '@/server/compliance/rule-event-store';
import { addDevice } from '@/server/devices/device-store';
import { storeStatus } from '@/server/metrics/victoria/store-status';
import {
  forgetReachability,
  saveReachability,
} from '@/server/monitors/services/reachability-store';
import { saveApplied } from '@/server/packs/node-packs-store';
import { addRun, findRun, saveRun } from '@/server/patching/patch-store';
import { BackupWatch } from '@/server/platform/backups/backup-watch';
import { quietLog } from '../../support/test-database';
import type { AlertRig } from './alert-rig';

const plan = patchPlan.parse({ targets: '*', updates: { kind: 'all' } });

/** For each source, how a problem starts, recovers and is removed. The node `web` exists. */
export function faultsOf(rig: AlertRig) {
  const { database, clock, bus } = rig;
  const sql = (text: string, ...values) => database.query(text, values);
  const now = () => new Date(clock.wallMs());
  const revoke = () => sql(`UPDATE "Node" SET admission = 'revoked'`);
  const monitor = (state: string, output: string) => () =>
    sql(
      `INSERT INTO "Monitor" (name, status, token) VALUES ('shop', $1::text::jsonb, 't')
       ON CONFLICT (name) DO UPDATE SET status = excluded.status`,
      JSON.stringify({ state, sinceMs: clock.wallMs(), output }),
    );
  const stored = (fingerprint: string) => ({
    fail() {
      const alert = { fingerprint, name: 'HighLatency', severity: 'warning', labels: {}, link: '' };
      const text = 'Requests take 2.4 s';
      return saveExternalAlerts(database, [{ ...alert, text, since: now(), saidAt: now() }]);
    },
    recover: () => resolveExternalAlerts(database, [fingerprint]),
    remove: () => deleteExternalAlerts(database, [fingerprint]),
  });
  const backups = (intervalMs: number) =>
    new BackupWatch({ database, bus, clock, intervalMs, claim: { isHeld: true }, log: quietLog });
  const deploy = (refused: number, reason: string) => () =>
    saveApplied(
      database,
      'web',
      { scopes: [{ scope: 'global', revision: 0, refused, reason }] },
      clock.wallMs(),
    );
  const run = (state, reason = '', scheduleId = null) =>
    addRun(
      database,
      { plan, state, scheduleId, reason, author: 'Ada', untilMs: null, createdMs: clock.wallMs() },
      [],
    );
  let runId = 0;
  const cancel = async () =>
    saveRun(database, { ...(await findRun(database, runId)), state: 'cancelled' });
  let revision = 1;
  const revert = (to) => {
    const event = {
      rules: 'shop.web',
      rule: 'a',
      atMs: clock.wallMs(),
      changes: [],
      from: 'fixed',
    } as const;
    return addRuleEvents(database, {
      nodeId: 'web',
      events: [{ ...event, text: `${rolledBackText('global', revision)}a`, to }],
    });
  };
  const member = { nodeId: 'web', roleId: 'nginx.service' };
  const reachability = (status) =>
    saveReachability(database, [
      { ...member, status: { service: 'nginx', checks: [], paths: [], ...status } },
    ]);
  const expire = () => rig.pass(3_600_000);
  return {
    check: {
      fail: () => rig.check('web', 'linux.memory', 'critical', 'memory is 97 % used'),
      recover: () => rig.check('web', 'linux.memory', 'ok', 'memory is 41 % used'),
      remove: () => sql('DELETE FROM "NodeCheck"'),
    },
    node: {
      async fail() {
        rig.offline.add('web');
        await rig.pass(600_000);
      },
      recover: () => rig.offline.clear(),
      remove: revoke,
    },
    device: {
      async fail() {
        const settings = deviceSettings.parse({ address: 'sw' });
        if ((await database.prisma.node.count()) === 1)
          await addDevice(database, {
            nodeId: 'd',
            name: 'switch',
            settings,
            version: '2c',
            groups: [],
            now: now(),
          });
        await sql(`UPDATE "Node" SET "deviceState" = 'down' WHERE id = 'd'`);
      },
      recover: () => sql(`UPDATE "Node" SET "deviceState" = 'live' WHERE id = 'd'`),
      remove: revoke,
    },
    reachability: {
      fail: () =>
        reachability({
          problem: { severity: 'critical', sinceMs: clock.wallMs(), title: 'down', text: 'down' },
        }),
      recover: () => reachability({ recovery: { atMs: clock.wallMs(), text: 'up' } }),
      remove: () => forgetReachability(database, member),
    },
    monitor: {
      fail: monitor('critical', 'HTTP 502'),
      recover: monitor('ok', 'HTTP 200 in 31 ms'),
      remove: () => sql('DELETE FROM "Monitor"'),
    },
    'metric-rule': stored('rule:1'),
    alertmanager: stored('0a1b'),
    channel: {
      async fail() {
        await rig.addChannel('Night shift');
        await sql(
          `UPDATE "AlertChannel" SET trouble = 'HTTP 500', "troubleAt" = $1 WHERE id = 'Night shift'`,
          new Date(clock.wallMs() - 600_000),
        );
      },
      recover: () => sql(`UPDATE "AlertChannel" SET trouble = '', "troubleAt" = NULL`),
      remove: () => sql(`UPDATE "AlertChannel" SET "isOn" = false WHERE id = 'Night shift'`),
    },
    backup: {
      fail: () => backups(86_400_000).record({ ok: false, reason: 'The disk is full.' }),
      recover: () => backups(86_400_000).record({ ok: true }),
      remove: () => backups(0).update(),
    },
    'sample-store': {
      fail: () =>
        storeStatus.save(database, {
          outage: { sinceMs: clock.wallMs(), text: 'VictoriaMetrics is unavailable.', isDue: true },
        }),
      recover: () => storeStatus.save(database, {}),
      remove: () => sql(`DELETE FROM "JobState"`),
    },
    rollback: {
      async fail() {
        revision += 1;
        const host = {
          nodeId: 'web',
          wave: 1,
          state: 'failed',
          since: now(),
          reason: '',
          known: {},
        };
        const times = { heldMs: 0, createdAt: now(), lookedAt: now() };
        const rollout = { scope: 'global', revision, base: 1, plan: {}, state: 'undone', wave: 1 };
        const by = { author: 'Ada', authorId: 'u1', reason: 'nginx stopped on web.' };
        await database.prisma.packRollout.create({
          data: { ...rollout, ...times, ...by, nodes: { create: host } },
        });
        // The second one leaves a change behind, so that its expiry is no recovery.
        if (revision > 2) await revert('error');
      },
      recover: expire,
      remove: expire,
    },
    quarantine: {
      fail: () => sql(`UPDATE "Node" SET admission = 'quarantined'`),
      recover: () => sql(`UPDATE "Node" SET admission = 'active'`),
      remove: revoke,
    },
    setup: {
      fail: () => rig.collector('web', 'missing-configuration', { limited: 'no role' }, 86_400_000),
      recover: () => rig.collector('web', 'ok'),
      remove: () => rig.collector('web', 'not-eligible'),
    },
    deployment: { fail: deploy(1, 'invalid check'), recover: deploy(0, ''), remove: revoke },
    'patch-run': {
      async fail() {
        runId = await run('stopped', 'The role web.shop is not healthy.');
      },
      recover: cancel,
      remove: () => sql('DELETE FROM "PatchRun"'),
    },
    'patch-schedule': {
      async fail() {
        runId ||= await run('scheduled');
        await run('done', 'web: Skipped.', runId);
      },
      recover: () => run('done', '', runId),
      remove: cancel,
    },
  };
}
