import { setTimeout as sleep } from 'node:timers/promises';
import { type Fault, isAbout, isEnd } from './fault';
import type { Fleet } from './fleet';
import type { Notified } from './webhook';

/** Detects a missing notification; it is not a speed limit. */
const WAIT_MS_MAX = 540_000;
const DELAYED_WAIT_MS_MAX = 1_080_000;

/** One fault's way from cause to recovery. Errors are recorded, so that other faults continue. */
export class FaultRun {
  readonly fault: Fault;
  readonly errors: unknown[] = [];
  /** From the first cause to its notification. */
  delayMs: number | undefined;
  readonly #fleet: Fleet;
  readonly #steps: { readonly atMs: number; readonly name: string }[] = [];

  constructor(fault: Fault, fleet: Fleet) {
    this.fault = fault;
    this.#fleet = fleet;
  }

  get changes(): Notified[] {
    return this.#fleet.changes.filter((change) => isAbout(this.fault, change));
  }

  /** Actions and notifications in order, without changes of severity and further symptoms. */
  timeline(): string[] {
    const failing = new Set<string>();
    const notified = this.changes.flatMap((change) => {
      const { receivedMs: atMs, check, from, isGone } = change;
      const ending = isGone ? 'no longer monitored' : 'recovery';
      if (isEnd(change)) {
        failing.delete(check);
        return failing.size > 0 ? [] : { atMs, name: ending };
      }
      const isNew = from === 'ok' && (failing.size === 0 || failing.has(check));
      failing.add(check);
      return isNew ? { atMs, name: 'problem' } : [];
    });
    return [...this.#steps, ...notified].sort((a, b) => a.atMs - b.atMs).map(({ name }) => name);
  }

  async act(name: 'cause' | 'repair'): Promise<void> {
    this.#steps.push({ atMs: Date.now(), name });
    await this.#fleet
      .act(this.fault.host, this.fault[name])
      .catch((error) => this.errors.push(error));
  }

  /** Waits for the notification that the last action calls for. */
  async wait(): Promise<void> {
    const { atMs, name } = this.#steps[this.#steps.length - 1];
    const find = () =>
      this.changes.find(
        (change) => change.receivedMs >= atMs && isEnd(change) === (name === 'repair'),
      );
    const waitMs = this.fault.isDelayed ? DELAYED_WAIT_MS_MAX : WAIT_MS_MAX;
    while (this.errors.length === 0 && find() === undefined) {
      if (Date.now() > atMs + waitMs) this.errors.push(`No notification after the ${name}.`);
      await sleep(500);
    }
    const found = find();
    if (found !== undefined && name === 'cause') this.delayMs ??= found.receivedMs - atMs;
    const outcome = found
      ? `${Math.round((found.receivedMs - atMs) / 1_000)} s: ${found.text}`
      : this.errors[0];
    process.stdout.write(`${this.fault.id}, ${name}: ${outcome}\n`);
  }
}
