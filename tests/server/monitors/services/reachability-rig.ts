import { saveServiceClients } from '@/server/monitoring/roles/service-client-store';
import { ReachabilityJob } from '@/server/monitors/services/reachability-job';
import { createReachabilityService } from '@/server/monitors/services/reachability-service';
import { HELD } from '@/server/platform/jobs/claims';
import { quietLog } from '../../../support/test-database';
import type { AlertRig } from '../../alerting/alert-rig';

const STEP_MS = 5_000;
const OUTPUTS = {
  ok: 'HTTP 200',
  redirect: 'HTTP 301',
  denied: 'HTTP 403',
  error: 'HTTP 502',
  none: 'no response within 8 s',
  unsafe: 'a response that is not HTTP',
};

/** A fleet whose node `web` runs nginx, with the real job, database and alert engine. */
export async function startFleet(rig: AlertRig, names = ['web', 'app', 'db']) {
  const { database, clock, bus } = rig;
  await rig.reset();
  await rig.addChannel('ops');
  await rig.addNodes(...names);
  for (const [at, id] of names.entries()) {
    const address = `10.0.${at >> 7}.${1 + (at % 128)}`;
    await database.prisma.node.update({
      where: { id },
      data: { addresses: [address], lastAddress: address, capabilities: ['service-probes'] },
    });
  }
  const sent: { from: string; request: string; address: string; port: number; atMs: number }[] = [];
  const prober = {
    async runOn({ name: from }, probe) {
      sent.push({ from, ...probe, atMs: clock.wallMs() });
      const { response, latencyMs = 3 } = fleet.respond(from, probe);
      if (response === 'refused') return { state: 'unknown', output: 'forbidden', latencyMs: null };
      if (response === 'withheld')
        return {
          state: 'ok',
          response: 'ok',
          output: 'a connection',
          latencyMs,
          onlyConnected: true,
        };
      if (probe.request === 'tcp' && response !== 'none')
        return { state: 'ok', response: 'ok', output: 'a connection', latencyMs };
      const output = OUTPUTS[response];
      return { state: 'ok', response, output, latencyMs: response === 'none' ? null : latencyMs };
    },
  };
  const log = { ...quietLog, warn: (text, more) => errors.push(`${text} ${more.reason}`) };
  const errors: string[] = [];
  const open = () => new ReachabilityJob({ database, clock, bus, claim: HELD, log, prober });
  const audited: unknown[] = [];
  let job = open();
  const fleet = {
    sent,
    audited,
    service: createReachabilityService({
      database,
      bus,
      audit: { record: async (_, entry) => void audited.push(entry) },
    }),
    respond: (_from: string, _probe): { response: string; latencyMs?: number } => ({
      response: 'ok',
    }),
    async role(changes = {}, nodeId = 'web') {
      const probes = [{ request: 'http', endpoints: [{ address: '0.0.0.0', port: 80 }] }];
      const json = {
        name: 'nginx',
        health: 'passing',
        checks: ['nginx.answers'],
        probes,
        ...changes,
      };
      await database.query(
        `INSERT INTO "NodeDocument" ("nodeId", kind, key, json, at, epoch, sequence)
         VALUES ($1, 'role', 'nginx.service', $2::text::jsonb, now(), 'run', 1)
         ON CONFLICT ("nodeId", kind, key) DO UPDATE SET json = excluded.json`,
        [nodeId, JSON.stringify(json)],
      );
    },
    uses: (nodeId: string) =>
      saveServiceClients(database, [{ nodeId, roleId: 'nginx.service' }], clock.wallMs()),
    async restart() {
      await job.stop();
      job = open();
      await rig.restart(true);
    },
    /** @returns the messages of that time, as `kind: title` */
    async pass(durationMs: number, stepMs = STEP_MS): Promise<string[]> {
      const before = rig.receiver.titles.length;
      for (let passedMs = 0; passedMs < durationMs; passedMs += stepMs) {
        await job.wake();
        await job.wake();
        await rig.pass(stepMs);
        // The job's timer has started a round, which must not overlap the test's next step.
        await job.wake();
      }
      if (errors.length > 0) throw new Error(errors.join('\n'));
      return rig.receiver.titles.slice(before);
    },
    learn: () => fleet.pass(390_000, 30_000),
    [Symbol.asyncDispose]: () => job.stop(),
  };
  await fleet.role();
  return fleet;
}
