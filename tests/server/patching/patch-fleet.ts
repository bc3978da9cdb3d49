import { flatten } from '@/agent/collectors/flatten';
import { AppError } from '@/common/base/errors';
import type {
  PatchStatus,
  PatchStep,
  StaleProgram,
  UnappliedUpdate,
  UpdateResult,
} from '@/common/fleet/patch';
import { patchPlan } from '@/common/patching/patch-run';
import packageUpdates from '@/packs/linux/collectors/package_updates';
import { createSilenceService } from '@/server/alerting/silences/silence-service';
import type { Database } from '@/server/db/database';
import { createSampleStore } from '@/server/metrics/storage/sample-store';
import type { HostClient } from '@/server/patching/host-client';
import { patchData } from '@/server/patching/patch-data';
import { PatchDriver } from '@/server/patching/patch-driver';
import { createPatchService } from '@/server/patching/patch-service';
import { turnMaintenance } from '@/server/patching/turn-maintenance';
import { HELD } from '@/server/platform/jobs/claims';
import { openPlatformModule } from '@/server/platform/platform-module';
import { FakeClock } from '../../support/fake-clock';
import { quietLog } from '../../support/test-database';
import { actorFor, admin } from '../../support/test-server';

/** A host that follows the protocol, with switches for its faults. */
class FakeHost {
  isOnline = true;
  hasUpdate = true;
  absent: string[] = [];
  needsReboot = false;
  comesBack = true;
  bootsOldKernel = false;
  isDraining = false;
  refusal = '';
  pause = '';
  /** The result of every job; null while it runs. */
  result: UpdateResult | null | undefined;
  problems: string[] = [];
  version = '0.2.0';
  upgradeKeys = ['key'];
  boots = 1;
  isGossiping = true;
  /** Speaks the protocol of version 0.2.0. */
  isOld = false;
  /** Replaces the message of each result. */
  message: string | undefined;
  stale: StaleProgram[] = [];
  unapplied: UnappliedUpdate[] = [];
  turn: PatchStatus['turn'] = null;

  perform(id: string, step: PatchStep): void {
    if (step.do === 'end') Object.assign(this, { turn: null, isDraining: false });
    else if (step.do === 'rejoin') this.isDraining = false;
    else if (step.do === 'begin')
      Object.assign(this, { turn: { id, job: this.turn?.job ?? null }, isDraining: step.drain });
    else
      this.turn = { id, job: { id: step.job, output: 'Setting up site', result: this.#run(step) } };
  }

  #run(step: PatchStep): UpdateResult {
    const packages = this.hasUpdate ? [{ name: 'site', from: '1', to: '2' }] : [];
    if (step.do === 'reboot')
      Object.assign(this, { boots: this.boots + 1, isOnline: this.comesBack, needsReboot: false });
    if (step.do === 'upgrade-agent') this.version = step.version;
    if (step.do === 'install') this.hasUpdate = false;
    const outcome = step.do === 'download' ? 'downloaded' : 'updated';
    const rebootReasons = this.needsReboot ? ['kernel'] : [];
    return {
      outcome: packages.length > 0 ? outcome : 'current',
      message: 'Done.',
      absent: this.absent,
      packages,
      rebootReasons,
      ...(!this.isOld && this.#restart('restart' in step)),
      ...(this.message !== undefined && { message: this.message }),
    };
  }

  #restart(isRequested: boolean): Partial<UpdateResult> {
    const restarted = this.stale.filter(({ isRestartable }) => isRequested && isRestartable);
    this.stale = this.stale.filter((one) => !restarted.includes(one));
    const { stale, unapplied } = this;
    return { stale, unapplied, restarted: restarted.map(({ name }) => name) };
  }
}

/** The real driver, service, silences and database, with fake hosts and time. */
export async function openFleet(
  database: Database,
  roles: Record<string, string[]>,
  directory: string,
) {
  const clock = new FakeClock();
  const platform = await openPlatformModule({ database, clock, log: quietLog, directory });
  const nodes = Object.fromEntries(Object.keys(roles).map((name) => [name, new FakeHost()]));
  for (const [name, own] of Object.entries(roles)) {
    await database.query(
      `INSERT INTO "Node" (id, "publicKey", hostname, name, "lastReportAt") VALUES ($1, $2, $1, $1, '2100-01-01')`,
      [name, new Uint8Array(Buffer.from(name.padEnd(32)))],
    );
    for (const role of own)
      await database.query(
        `INSERT INTO "NodeDocument" VALUES ($1, 'role', $2, '{"needs":[],"health":"passing"}', now(), '', 0)`,
        [name, role],
      );
  }
  const steps: string[] = [];
  const balancer = { waitsFor: '', drainedMax: 0 };
  const online = (name: string) => {
    if (!nodes[name].isOnline) throw new AppError('UNREACHABLE', `${name} is not connected.`);
    return nodes[name];
  };
  const hosts: HostClient = {
    async status(name) {
      const { refusal, pause, boots, version, turn, problems, result } = online(name);
      const job =
        turn?.job && result !== undefined && turn.job.id.endsWith('install')
          ? { ...turn.job, result }
          : turn?.job;
      return {
        refusals: { install: refusal, reboot: '', upgrade: refusal },
        ...{ pause, version, bootId: `boot-${boots}`, isGossiping: nodes[name].isGossiping },
        ...(!nodes[name].isOld && { isDraining: nodes[name].isDraining }),
        upgradeKeys: nodes[name].upgradeKeys,
        turn: turn && { ...turn, job: job ?? null },
        health: { problems, healthyMs: 3_600_000, needsReboot: nodes[name].bootsOldKernel },
      };
    },
    async perform({ id: name }, { turn, step }) {
      online(name).perform(turn, step);
      steps.push(`${name} ${'restart' in step ? 'restart' : step.do}`);
      const drained = Object.values(nodes).filter(({ isDraining }) => isDraining).length;
      balancer.drainedMax = Math.max(balancer.drainedMax, drained);
    },
    syncGenerators: async () => balancer.waitsFor,
    isReachable: async (name) => nodes[name].isOnline,
  };
  const base = { ...platform, database, data: patchData, clock, hosts, log: quietLog };
  const silences = createSilenceService(base);
  const builds = { list: () => [{ version: '0.2.1', publicKey: 'key', files: [{ kind: 'deb' }] }] };
  const samples = createSampleStore(base);
  await samples.open();
  const deps = {
    ...base,
    builds,
    samples,
    claim: HELD,
    maintenance: turnMaintenance(silences, clock),
  };
  const service = createPatchService(deps);
  const by = actorFor(admin, clock);
  let driver = new PatchDriver(deps);
  const fleet = {
    ...{ clock, nodes, steps, balancer, service, silences, by },
    /** Forgets everything that is not in the database. */
    restart() {
      driver = new PatchDriver(deps);
    },
    plan: (own: object = {}) =>
      patchPlan.parse({ targets: '*', updates: { kind: 'all' }, drainMs: 0, ...own }),
    start: async (own: object = {}) => (await service.start(fleet.plan(own), by)).id,
    async look(times = 1, everyMs = 2_000) {
      for (let time = 0; time < times; time++) {
        clock.freeze(everyMs);
        await driver.look();
      }
    },
    states: async (id: number) =>
      (await service.get(id)).hosts.map(({ name, state }) => `${name} ${state}`),
    async until(id: number, state: string) {
      for (let time = 0; time < 200; time++) {
        if ([(await service.get(id)).state, ...(await fleet.states(id))].includes(state)) return;
        await fleet.look(1, 30_000);
      }
      throw new Error(`Never ${state}: ${JSON.stringify(await service.get(id))}`);
    },
    /** Stores a collector's facts, as a report does. */
    report: (name: string, collector: string, facts: object) =>
      database.query(
        `INSERT INTO "NodeCollector" ("nodeId", collector, status, state, "statusAt", facts)
         VALUES ($1, $2, '{}', 'ok', now(), $3::text::jsonb)`,
        [name, collector, JSON.stringify(facts)],
      ),
    async reportListAge(name: string, seconds: number) {
      const series = flatten('package_updates', packageUpdates.shape, {
        installed: 1,
        list_age_seconds: seconds,
      });
      const ids = await samples.resolve(
        database,
        name,
        series.samples.map((one) => one.series),
      );
      const values = Float64Array.from(series.samples, ({ value }) => value);
      const append = samples.prepare([
        { atMs: clock.wallMs(), seriesIds: Uint32Array.from(ids), values },
      ]);
      await samples.journal(database, append);
      samples.apply(append);
    },
    async stop() {
      await samples.close();
      await platform.lifecycle.stop();
    },
  };
  return fleet;
}
