import { messageOf } from '@/common/base/errors';
import { lacks } from '@/common/protocol/capabilities';
import { inBatches } from './host-client';
import { findRoleRisk, isNeeded } from './role-risk';
import {
  drains,
  type HostChange,
  hasTurn,
  perform,
  phaseJob,
  type Step,
  type TurnDeps,
} from './turn-context';

/** A role's change must last this long: an agent may be restarting, or its report may be late. */
const STEADY_MS = 10_000;

/**
 * Moves a host in and out of DNS and generated files within one phase of its turn. A return is
 * stored before it is sent, so an interruption can leave a host drained that counts as serving,
 * but never the reverse.
 */
export class TurnDrain {
  readonly #deps: TurnDeps;
  readonly #synced = new Set<string>();
  #isSyncingDrain = false;
  #neededSinceMs: number | undefined;
  #spareSinceMs: number | undefined;

  constructor(deps: TurnDeps) {
    this.#deps = deps;
  }

  /** Whether a role had no other member in service at the last look. */
  get isWanted(): boolean {
    return this.#neededSinceMs !== undefined;
  }

  /**
   * Lets a changed host serve while its role has nobody else, and drains it again afterwards.
   * @returns undefined if the host is where it should be
   */
  async follow(step: Step): Promise<HostChange | undefined> {
    const { host, status } = step;
    const { hosts } = this.#deps;
    if (!canRejoin(step) && phaseJob(step) !== undefined) return undefined;
    if (!host.serving) return this.#whileDrained(step);
    if (host.serving === 'needed' && (await this.#isSpare(step))) {
      await perform(hosts, step, { do: 'begin', drain: true });
      this.#neededSinceMs = undefined;
      this.#spareSinceMs = undefined;
      return { serving: null };
    }
    if (hasTurn(step) && status.isDraining !== false) {
      await perform(hosts, step, { do: canRejoin(step) ? 'rejoin' : 'end' });
      return {};
    }
    await this.sync(step, false);
    return undefined;
  }

  /** @returns what the generated files of the fleet still wait for */
  async sync(step: Step, isDraining: boolean): Promise<string | undefined> {
    const { run, host, status } = step;
    const { database, data, hosts } = this.#deps;
    if (!drains(step) || !status.isGossiping) return undefined;
    const about = { nodeId: host.nodeId, isDraining, ignore: run.plan.ignore };
    if (isDraining !== this.#isSyncingDrain) this.#synced.clear();
    this.#isSyncingDrain = isDraining;
    const nodes = (await data.findGeneratorNodes(database)).filter(
      ({ id, capabilities, isGone }) =>
        !isGone && !lacks(capabilities, 'patching') && !this.#synced.has(id),
    );
    let unsynced: string | undefined;
    await inBatches(nodes, async ({ id, name }) => {
      const reason = await hosts.syncGenerators(id, about).catch(messageOf);
      if (reason === '') this.#synced.add(id);
      else unsynced ??= `Waiting for the generated files on ${name}: ${reason.slice(0, 400)}`;
    });
    return unsynced;
  }

  async #whileDrained(step: Step): Promise<HostChange | undefined> {
    const { host, status } = step;
    if (host.mustDrain && status.isDraining) await this.sync(step, true);
    if (!(await this.#isNeeded(step))) return undefined;
    if (canRejoin(step)) return { serving: 'needed', mustDrain: true };
    return status.health?.problems.length === 0 ? VERIFIED : undefined;
  }

  async #isNeeded(step: Step): Promise<boolean> {
    const { clock, hosts } = this.#deps;
    const nowMs = clock.nowMs();
    this.#neededSinceMs = (await isNeeded(step, hosts))
      ? (this.#neededSinceMs ?? nowMs)
      : undefined;
    return nowMs - (this.#neededSinceMs ?? nowMs) >= STEADY_MS;
  }

  /** A host without the turn was returned by its owner, and stays in service. */
  async #isSpare(step: Step): Promise<boolean> {
    if (!hasTurn(step) || step.hold !== undefined || step.status.pause !== '') return false;
    const { clock, hosts } = this.#deps;
    const nowMs = clock.nowMs();
    const risk = await findRoleRisk(step, hosts);
    this.#spareSinceMs = risk === undefined ? (this.#spareSinceMs ?? nowMs) : undefined;
    return nowMs - (this.#spareSinceMs ?? nowMs) >= STEADY_MS;
  }
}

/** Older agents return only by ending their turn, which discards its baseline and its job. */
function canRejoin({ status }: Step): boolean {
  return status.isDraining !== undefined;
}

/** Returns a host that is as healthy as before its turn. */
export const VERIFIED = { serving: 'verified', mustDrain: true } as const;
