import { AppError } from '@/common/base/errors';
import type { Random } from '@/common/base/random';
import type { Sql } from '@/server/db/database';
import type { HostClient } from '@/server/patching/host-client';
import type { PatchData } from '@/server/patching/patch-data';
import { PatchDriver } from '@/server/patching/patch-driver';
import { createPatchService, type PatchService } from '@/server/patching/patch-service';
import { type Silences, turnMaintenance } from '@/server/patching/turn-maintenance';
import { FakeClock } from '../../support/fake-clock';
import { memoryData } from './memory-data';
import { type HostTraits, SimulatedHost } from './simulated-host';

export const TICK_MS = 5_000;
/** The load balancer also regenerates its file without a request. */
const GENERATOR_TICKS = 12;

class Crash extends Error {}

/** The real driver and service, with hosts, a load balancer and a network that loses messages. */
export class PatchWorld {
  readonly clock = new FakeClock();
  readonly hosts: readonly SimulatedHost[];
  readonly data: PatchData;
  readonly service: PatchService;
  /** Whether each maintenance is active, by ID. */
  readonly silences = new Map<string, boolean>();
  /** Exceptions that the driver caught. */
  readonly errors: string[] = [];
  isPaused = false;
  /** The probability that a request or a response is lost. */
  loss = 0;
  /** Runs between any two effects of the driver. */
  interrupt: () => Promise<void> = async () => undefined;
  /** Runs when the server sends a step. */
  onSend: (host: SimulatedHost) => void = () => undefined;
  /** The last lost message or server restart. */
  disturbedMs = 0;
  serverStartedMs = 0;
  readonly #random: Random;
  #driver: PatchDriver;
  #server = { isAlive: true };
  #lock: Promise<unknown> = Promise.resolve();
  #ticks = 0;
  /** What gossip and reports have delivered, one tick late. */
  readonly #known = new Map<SimulatedHost, { isDraining: boolean; works: boolean }>();

  constructor(traits: readonly HostTraits[], random: Random) {
    this.#random = random;
    this.hosts = traits.map((one) => new SimulatedHost(one, this.clock));
    this.#report();
    this.data = memoryData({
      findTargets: async () => traits.map(({ name }) => ({ id: name, name })),
      findHold: async () => (this.isPaused ? 'Changes are paused' : undefined),
      findGeneratorNodes: async () => [{ id: 'lb', name: 'lb', capabilities: null, isGone: false }],
      findMemberships: async () =>
        this.hosts.flatMap((host) => {
          const { name, roles } = host.traits;
          const health = this.#known.get(host)?.works ? 'passing' : 'failing';
          return roles.map((role) => ({
            role,
            nodeId: name,
            name,
            needs: [],
            health,
            isLive: true,
          }));
        }),
    });
    this.service = createPatchService(this.#deps(async () => undefined));
    this.#driver = this.#startDriver();
  }

  /** Also ends a look that is in progress. */
  restartServer(): void {
    this.#server.isAlive = false;
    this.#driver = this.#startDriver();
    this.serverStartedMs = this.clock.nowMs();
    this.disturbedMs = this.serverStartedMs;
  }

  async tick(): Promise<void> {
    this.clock.freeze(TICK_MS);
    this.#report();
    for (const host of this.hosts) host.tick();
    if (++this.#ticks % GENERATOR_TICKS === 0) this.#generate();
    await this.#driver.look().catch((error) => {
      if (!(error instanceof Crash)) throw error;
    });
  }

  #report(): void {
    for (const host of this.hosts.filter(({ isReachable }) => isReachable))
      this.#known.set(host, { isDraining: host.isDraining, works: host.works });
  }

  /** Has no fallback to drained hosts, so availability depends on the run alone. */
  #generate(): void {
    for (const [host, { isDraining }] of this.#known) host.isListed = !isDraining;
  }

  #startDriver(): PatchDriver {
    const server = { isAlive: true };
    this.#server = server;
    return new PatchDriver(
      this.#deps(async () => {
        if (server.isAlive) await this.interrupt();
        if (!server.isAlive) throw new Crash('crash');
      }),
    );
  }

  #deps(gap: () => Promise<void>): never {
    const transaction = async <Result>(work: (sql: Sql) => Promise<Result>) => {
      await gap();
      const result = this.#lock.then(() => work(undefined as never));
      this.#lock = result.catch(() => undefined);
      return result;
    };
    const record = async () => undefined;
    const warn = (_: string, { reason }: { reason: string }) => {
      if (reason !== 'crash') this.errors.push(reason);
    };
    return {
      ...{ clock: this.clock, data: this.data, database: { transaction }, log: { warn } },
      ...{ audit: { record }, timeline: { record }, bus: { publish: record } },
      ...{ claim: { isHeld: true, assertHeld: record }, builds: { list: () => [] } },
      hosts: this.#client(gap),
      maintenance: turnMaintenance(this.#silences(gap), this.clock),
    } as never;
  }

  #silences(gap: () => Promise<void>): Silences {
    return {
      create: async (_edit, _by, id) => {
        await gap();
        if (this.silences.has(id)) throw new AppError('CONFLICT', `${id} already exists.`);
        this.silences.set(id, true);
      },
      end: async (id) => {
        await gap();
        if (!this.silences.get(id)) throw new AppError('NOT_FOUND', `${id} not found.`);
        this.silences.set(id, false);
      },
    };
  }

  #client(gap: () => Promise<void>): HostClient {
    const named = (name: string) => this.hosts.find(({ traits }) => traits.name === name);
    const send = async <Result>(
      name: string,
      handle: () => Result,
      code: 'BUSY' | 'UNREACHABLE',
    ) => {
      await gap();
      if (named(name)?.isReachable === false || this.#isLost())
        throw new AppError(code, 'No response.');
      const result = await handle();
      await gap();
      if (this.#isLost()) throw new AppError(code, 'No response.');
      return result;
    };
    return {
      status: (name, verify) => send(name, () => named(name).status(verify), 'UNREACHABLE'),
      perform: ({ id }, task) => {
        this.onSend(named(id));
        return send(id, () => named(id).perform(task), 'BUSY');
      },
      isReachable: (name) =>
        send(name, () => true, 'UNREACHABLE').catch((error) => {
          if (error instanceof Crash) throw error;
          return false;
        }),
      syncGenerators: (name, { nodeId, isDraining }) =>
        send(
          name,
          () => {
            if (this.#known.get(named(nodeId))?.isDraining !== isDraining)
              return 'it expects gossip';
            this.#generate();
            return '';
          },
          'UNREACHABLE',
        ),
    };
  }

  #isLost(): boolean {
    const isLost = this.#random.next() < this.loss;
    if (isLost) this.disturbedMs = this.clock.nowMs();
    return isLost;
  }
}
