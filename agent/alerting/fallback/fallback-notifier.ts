import type { Condition } from '@/common/alerting/alert';
import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import type { Acknowledgement } from '@/common/alerting/silence';
import { AppError } from '@/common/base/errors';
import type { MemberView } from '@/common/fleet/member';
import {
  AlertDispatcher,
  type AlertDispatcherDeps,
  type DispatcherSettings,
  type ObservedConditions,
} from '@/common/node/delivery/alert-dispatcher';
import { nodeConditions } from './node-conditions';
import type { ProblemRegistry } from './problem-registry';

export interface FallbackNotifierDeps extends AlertDispatcherDeps {
  readonly problems: ProblemRegistry;
  readonly isAgentStopped: (member: MemberView) => boolean;
  /** Notifications already sent. */
  readonly notificationLog: () => SavedAlerts;
}

/** Turns member status into notifications while this agent is the notifier. */
export class FallbackNotifier {
  readonly #deps: FallbackNotifierDeps;
  readonly #startedMs: number;
  readonly #seen = new Set<string>();
  #dispatcher: AlertDispatcher | undefined;
  #closing: Promise<void> | undefined;

  constructor(deps: FallbackNotifierDeps) {
    this.#deps = deps;
    this.#startedMs = deps.clock.nowMs();
  }

  /** @param others conditions that concern no member */
  look(
    settings: DispatcherSettings,
    members: readonly MemberView[],
    others: readonly Condition[] = [],
  ): void {
    if (this.#closing !== undefined) return;
    this.#dispatcher ??= new AlertDispatcher(this.#deps, settings, this.#deps.notificationLog());
    const present = members.filter(({ state }) => state !== 'left');
    for (const { metadata } of members) this.#seen.add(metadata.id);
    const { conditions, gone } = this.#see(this.#dispatcher, present);
    this.#dispatcher.evaluate(settings, { conditions: [...conditions, ...others], gone });
  }

  /** @throws {AppError} see `AlertDispatcher.take` */
  take(incidentId: string, ack: Acknowledgement | null, nodeId: string): void {
    if (this.#dispatcher === undefined) {
      const text = `Alert ${incidentId} has no notifier yet. Try again shortly.`;
      throw new AppError('NOT_FOUND', text);
    }
    this.#dispatcher.acknowledge(incidentId, ack, nodeId);
  }

  /**
   * Waits for deliveries in progress; the next evaluation continues from their results.
   * @returns whether anything may have been sent
   */
  async close(): Promise<boolean> {
    const dispatcher = this.#dispatcher;
    if (dispatcher === undefined) {
      // Another close may be in progress; the log is saved after it.
      const isClosing = this.#closing !== undefined;
      await this.#closing;
      return isClosing;
    }
    this.#dispatcher = undefined;
    this.#closing = dispatcher.stop();
    await this.#closing;
    this.#closing = undefined;
    return true;
  }

  #see(dispatcher: AlertDispatcher, members: readonly MemberView[]): ObservedConditions {
    const { clock, problems } = this.#deps;
    const before = dispatcher.problems();
    const ids = new Set(members.map(({ metadata }) => metadata.id));
    const isGone = (id: string) => this.#seen.has(id) && !ids.has(id);
    const gone = before.filter(({ nodeId }) => isGone(nodeId ?? '')).map(({ key }) => key);
    const nodes = nodeConditions(
      members,
      clock.nowMs() - this.#startedMs,
      this.#deps.isAgentStopped,
    );
    const checks = problems.observe(members, before, clock.wallMs());
    return { conditions: [...nodes, ...checks.conditions], gone: [...gone, ...checks.gone] };
  }
}
