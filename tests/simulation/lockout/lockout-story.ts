import { undoRevision } from '@/agent/compliance/applying/restore/undo-revision';
import { seededRandom } from '@/common/base/random';
import { toOutstandingReport } from '@/common/packs/node-convergence';
import { isOpen } from '@/common/packs/rollout';
import { saveRules } from '@/server/compliance/node-rule-store';
import { addRuleEvents } from '@/server/compliance/rule-event-store';
import { OnDemandProber } from '@/server/monitors/services/on-demand-prober';
import { saveApplied } from '@/server/packs/node-packs-store';
import { RolloutDriver } from '@/server/packs/rollouts/rollout-driver';
import { revisionFor, rolledBackBefore } from '@/server/packs/rollouts/rollout-store';
import { createBus } from '@/server/platform/live/bus';
import { LockoutRig } from '../../agent/compliance/lockout/lockout-rig';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';
import { admin, startTestServer, type TestServer } from '../../support/test-server';

const scope = 'global';
const TICK_MS = 5_000;
const TICKS = { faults: 200, quiet: 130, repair: 30 };
/** Two minutes, the time that a first restart adds, and the ticks of a pass and its undo. */
const LOCKED_MS_MAX = 170_000;
const GONE_MS = 45_000;
const TEMPLATE = 'test/generators/templates/firewall.tpl';
const RULES = 'test.generators.firewall';

/** The real compliance engine. Only its transport, its kernel and its pack folder are simulated. */
class Host extends LockoutRig {
  revision = 0;
  /** The firewall of that revision, and when it became active. */
  text = 'open';
  sinceMs = 0;
  /** A cut in the network, which no change has caused. */
  cutTicks = 0;
  lockedMs = 0;
  silentMs = 0;

  constructor(readonly id: string) {
    super();
    this.deploy({});
  }

  get hasSession() {
    return this.isServerUp && (!this.isCut || this.keepsSession);
  }
}

/** Deploys good and bad firewalls through the real rollout driver, while everything fails. */
export class LockoutStory {
  readonly trace: string[] = [];
  readonly violations: string[] = [];
  readonly seen = new Set<string>();
  readonly #random;
  readonly #clock = new FakeClock();
  readonly #hosts = ['n1', 'n2', 'n3'].map((id) => new Host(id));
  readonly #confirmed = new Set<string>();
  readonly #sentInWave = new Set<number>();
  #server: TestServer;
  #outageTicks = 0;
  #pushes = 0;
  #tick = 0;

  constructor(seed: number) {
    this.#random = seededRandom(seed * 7_919);
    for (let count = 0; count < 10; count++) this.#random.next();
  }

  async play(): Promise<void> {
    await using server = await startTestServer({ clock: this.#clock });
    this.#server = server;
    try {
      await server.database.query(`INSERT INTO "Node" (id, "publicKey", hostname, name)
        SELECT 'n' || n, decode(md5(n::text), 'hex'), 'n' || n, 'n' || n FROM generate_series(1, 3) n`);
      for (let count = 0; count < TICKS.faults; count++) {
        await this.#disturb();
        await this.#step();
      }
      for (let count = 0; count < TICKS.quiet; count++) await this.#step();
      await this.#repair();
    } finally {
      for (const host of this.#hosts) await host.stop();
    }
  }

  get #api() {
    return this.#server.as({ ...admin, grants: ['enforce'] });
  }

  #chance(probability: number): boolean {
    return this.#random.next() < probability;
  }

  #note(text: string, situation?: string): void {
    this.trace.push(`${this.#tick * 5} s: ${text}`);
    if (situation !== undefined) this.seen.add(situation);
  }

  #violate(text: string): void {
    this.#note(`VIOLATION ${text}`);
    this.violations.push(text);
  }

  async #disturb(): Promise<void> {
    const isChanging = this.#hosts.some((host) => host.open.outstanding().length > 0);
    if (this.#outageTicks === 0 && this.#chance(isChanging ? 0.02 : 0.005)) {
      this.#outageTicks = this.#duration();
      this.#note(`server outage for ${this.#outageTicks * 5} s`, 'outage');
    }
    if (this.#outageTicks === 0 && this.#chance(0.12)) await this.#push(this.#chance(0.5));
    for (const host of this.#hosts) await this.#disturbHost(host);
  }

  #duration(): number {
    return 2 + Math.floor(this.#random.next() * 45);
  }

  async #disturbHost(host: Host): Promise<void> {
    const rate = host.open.outstanding().length > 0 ? 0.02 : 0.004;
    const faults = {
      cut: () => Object.assign(host, { cutTicks: this.#duration() }),
      restart: () => host.restartAgent(),
      reboot: () => host.reboot(),
      'crash armed': () => host.crashInCommand(this.#chance(0.5) ? 'before' : 'after'),
    };
    for (const [name, happen] of Object.entries(faults)) {
      if (!this.#chance(rate)) continue;
      this.#note(`${host.id}: ${name}`, host.isCut ? `${name} while locked out` : undefined);
      if (name !== 'crash armed') host.keepsSession = false;
      await happen();
    }
  }

  async #push(isBad: boolean, hasWaves = this.#chance(0.7)): Promise<void> {
    if (isOpen((await this.#api.rollouts.list({ scope }))[0]?.state ?? 'done')) return;
    const text = `${isBad ? 'cut' : 'good'} ${++this.#pushes}`;
    const { revision: base } = await this.#api.packs.files({ scope });
    const changes = [
      { path: 'test/pack.yaml', text: 'name: test\nversion: 1.0.0\nsummary: Test.\n' },
      { path: TEMPLATE, text },
    ];
    const rollout = hasWaves ? { waves: ['1', 'all'], holdMs: 15_000, awayMs: 60_000 } : undefined;
    const push = { scope, base, changes, reason: text, skipValidation: true, rollout };
    const { revision } = await this.#api.packs.push(push);
    this.#note(`revision ${revision}: ${text}${hasWaves ? ' in waves' : ''}`);
    for (const host of this.#hosts) if (!host.isCut) host.keepsSession = this.#chance(0.4);
  }

  async #step(): Promise<void> {
    this.#tick++;
    this.#clock.freeze(TICK_MS);
    const isUp = this.#outageTicks === 0;
    this.#outageTicks = Math.max(0, this.#outageTicks - 1);
    for (const host of this.#hosts) {
      host.isServerUp = isUp && host.cutTicks === 0;
      host.cutTicks = Math.max(0, host.cutTicks - 1);
      if (host.isCut && !host.isServerUp) host.keepsSession = false;
      await this.#run(host);
      if (host.hasSession) await this.#exchange(host);
      else if (isUp) await this.#missReport(host);
    }
    if (!isUp) return;
    const { database, services } = this.#server;
    const { audit, timeline, requests } = services;
    const shared = { database, clock: this.#clock };
    const memberProber = new OnDemandProber({ ...shared, ask: requests.ask });
    const tools = {
      audit,
      timeline,
      requests,
      memberProber,
      log: new QuietLog(),
      bus: createBus(),
    };
    await new RolloutDriver({ ...shared, ...tools }).look();
    await this.#checkConvergence();
    await this.#checkRollouts();
  }

  async #run(host: Host): Promise<void> {
    const [kernel, crashes] = [host.kernel, host.crashes];
    await host.wait(5);
    if (host.crashes > crashes) this.#note(`${host.id}: crashed in a command`, 'crash');
    if (host.kernel !== kernel) this.#note(`${host.id}: ${kernel} -> ${host.kernel}`);
    if (host.events.length > 0) this.seen.add('undo');
    host.lockedMs = host.isCut && host.kernel === kernel ? host.lockedMs + TICK_MS : 0;
    if (host.lockedMs === LOCKED_MS_MAX) this.#violate(`${host.id} is still locked out`);
  }

  async #missReport(host: Host): Promise<void> {
    host.silentMs += TICK_MS;
    if (host.silentMs === GONE_MS)
      await this.#server.database.query('UPDATE "Node" SET "silentToldAt" = $2 WHERE id = $1', [
        host.id,
        new Date(this.#clock.wallMs()),
      ]);
  }

  /** Does what the agent's session does: it applies its revision, and reports. */
  async #exchange(host: Host): Promise<void> {
    const { database } = this.#server;
    const { revision, isForAll } = await revisionFor(database, scope, host.id);
    if (!isForAll) this.#sentInWave.add(revision);
    const isNew = revision > host.revision;
    if (isNew) await this.#apply(host, revision);
    const [nodeId, nowMs] = [host.id, this.#clock.wallMs()];
    const outstanding = toOutstandingReport(host.open.outstanding());
    const scopes = [{ scope, revision: host.revision, refused: 0, reason: '' }];
    await saveApplied(database, nodeId, { scopes, outstanding, isRepeated: !isNew }, nowMs);
    const [report = { rules: [] }] = host.open.generators.reports();
    await database.query(
      `INSERT INTO "NodeDocument" ("nodeId", kind, key, json, at, epoch, sequence)
       VALUES ($1, 'rules', $2, $3::jsonb, now(), '', 0)
       ON CONFLICT ("nodeId", kind, key) DO UPDATE SET json = excluded.json`,
      [nodeId, RULES, JSON.stringify(report)],
    );
    await saveRules(database, [{ nodeId, keys: [RULES] }]);
    const events = [...host.events.splice(0), ...host.statusEvents.splice(0)];
    await addRuleEvents(database, { nodeId, events: events.toSorted((a, b) => a.atMs - b.atMs) });
    host.silentMs = 0;
    await database.query(
      'UPDATE "Node" SET "lastReportAt" = $2, "silentToldAt" = NULL WHERE id = $1',
      [nodeId, new Date(nowMs)],
    );
  }

  async #apply(host: Host, revision: number): Promise<void> {
    const text = await this.#textOf(revision);
    const undone = await rolledBackBefore(this.#server.database, scope, revision);
    const sinceMs = host.clock.wallMs();
    host.deploy({ generators: text === 'open' ? {} : host.firewall(text) });
    if (undone.includes(host.revision)) {
      const { passes, enforcer, compliance, generators } = host.open;
      const rolledBack = { scope, revision: host.revision, sinceMs: host.sinceMs, packs: ['test'] };
      const deps = { ...passes.deps, enforcer, keepers: [compliance, generators] };
      host.statusEvents.push(...(await passes.exclusively(() => undoRevision(rolledBack, deps))));
    }
    await host.open.passes.settled();
    Object.assign(host, { revision, text, sinceMs });
    this.#note(`${host.id}: applied revision ${revision}`);
  }

  async #textOf(revision: number): Promise<string> {
    const { files } = await this.#api.packs.files({ scope, revision });
    return files.find(({ path }) => path === TEMPLATE)?.text ?? 'open';
  }

  #hostOf({ nodeId }): Host {
    return this.#hosts.find(({ id }) => id === nodeId);
  }

  async #checkConvergence(): Promise<void> {
    for (const node of await this.#api.packs.nodes({ scope })) {
      if (node.convergence.state !== 'converged') continue;
      const { id, isCut, kernel, text, revision } = this.#hostOf(node);
      if (isCut || revision !== node.desired || (text !== 'open' && kernel !== text))
        this.#violate(`${id} is converged on revision ${node.desired} with "${kernel}"`);
    }
  }

  async #checkRollouts(): Promise<void> {
    for (const rollout of (await this.#api.rollouts.list({ scope })).slice(0, 3)) {
      const { revision, state, nodes } = rollout;
      const text = await this.#textOf(revision);
      this.seen.add(`${text.split(' ')[0]} ${state}`);
      for (const node of nodes) this.#checkNode(rollout, node, this.#hostOf(node), text);
      // Without an online node, a rollout ends when its offline timeout has passed.
      const isProven = this.#sentInWave.has(revision);
      if (state === 'done' && isProven && text.startsWith('cut') && !this.#confirmed.has(text)) {
        this.#confirmed.add(text);
        this.#violate(`the rollout of "${text}" succeeded`);
      }
    }
  }

  #checkNode({ revision, undoings }, { rollback }, host: Host, text: string): void {
    const key = `${revision} ${host.id}`;
    if (rollback !== null) this.seen.add(`rollback ${rollback}`);
    if (rollback !== 'confirmed' || this.#confirmed.has(key)) return;
    this.#confirmed.add(key);
    this.#note(`${host.id}: confirmed the rollback of revision ${revision}`);
    const isNamed = undoings.some(({ nodeId, isLeft }) => nodeId === host.id && isLeft);
    if (host.revision <= revision || (host.kernel === text && !isNamed))
      this.#violate(`the rollback of revision ${revision} is confirmed on ${host.id}`);
  }

  /** Whatever has happened, a correct revision must reach every host. */
  async #repair(): Promise<void> {
    if (isOpen((await this.#api.rollouts.list({ scope }))[0]?.state ?? 'done'))
      this.#violate('a rollout has not ended');
    await this.#push(false, false);
    for (let count = 0; count < TICKS.repair; count++) await this.#step();
    for (const { name, convergence } of await this.#api.packs.nodes({ scope }))
      if (convergence.state !== 'converged')
        this.#violate(`${name} has not converged: ${convergence.reason}`);
  }
}
