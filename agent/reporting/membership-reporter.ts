import type { Membership } from '@/agent/cluster/gossip/membership';
import type { SectionSink } from '@/agent/collectors/report-sink';
import { atNextTick } from '@/agent/platform/shared-tick';
import type { Cancel, Clock } from '@/common/base/clock';
import type { Random } from '@/common/base/random';
import type { MemberChange } from '@/common/fleet/member';
import type { SingleKind } from '@/common/protocol/node-document';

export interface MembershipReporterDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly cluster: Pick<Membership, 'onChange'> & {
    readonly zone: string;
    /** `undefined` while this agent does not gossip. */
    readonly membership: Pick<Membership, 'find'> | undefined;
  };
  readonly sink: SectionSink<'memberChanges'>;
  /** Signals that a document may have changed. */
  readonly changed: (kind: SingleKind) => void;
}

/** Maximum reporting delay for changes without a history entry, such as another suspicion. */
const LOOK_MS = 10_000;
export const ROUND_TRIPS_MS = 60_000;
const ARRIVALS: readonly MemberChange['change'][] = ['joined', 'returned', 'refuted'];

/** Reports cluster changes immediately and round-trip times every minute. */
export class MembershipReporter {
  readonly #deps: MembershipReporterDeps;
  /**
   * Wall-clock arrival time, by ID, of members that joined in the last minute and have not been
   * reached.
   */
  readonly #arrivedMs = new Map<string, number>();
  #cancels: Cancel[] = [];

  constructor(deps: MembershipReporterDeps) {
    this.#deps = deps;
  }

  start(): void {
    const { clock, cluster, random, sink, changed } = this.#deps;
    const unfollow = cluster.onChange((change) => {
      // Members of other zones report their own changes.
      const isSeen = change.zone === cluster.zone || change.change === 'zone-changed';
      if (isSeen) sink.add('memberChanges', change);
      const hasArrived = isSeen && ARRIVALS.includes(change.change);
      if (hasArrived) this.#arrivedMs.set(change.id, clock.wallMs());
      changed('membership');
    });
    // Jitter spreads the reports of agents that start together.
    const firstMs = 1_000 + random.next() * (ROUND_TRIPS_MS / 4);
    this.#cancels = [
      unfollow,
      repeat(
        (round) => atNextTick(clock, LOOK_MS, round),
        () => this.#look(),
      ),
      repeat(
        (round, isFirst) => clock.after(isFirst ? firstMs : ROUND_TRIPS_MS, round),
        () => changed('round-trips'),
      ),
    ];
  }

  stop(): void {
    for (const cancel of this.#cancels) cancel();
    this.#cancels = [];
  }

  /**
   * Round trips are the server's only evidence that a stale node is up, and a new member has none
   * yet. Only members that reached it report, so the cost is independent of zone size.
   */
  #look(): void {
    const { changed, clock, cluster } = this.#deps;
    changed('membership');
    let isAnyReached = false;
    for (const [id, arrivedMs] of this.#arrivedMs) {
      const seenMs = cluster.membership?.find(id)?.heardMs ?? Number.NEGATIVE_INFINITY;
      const isReached = seenMs >= arrivedMs;
      isAnyReached ||= isReached;
      if (isReached || clock.wallMs() - arrivedMs > ROUND_TRIPS_MS) this.#arrivedMs.delete(id);
    }
    if (isAnyReached) changed('round-trips');
  }
}

function repeat(arm: (round: () => void, isFirst: boolean) => Cancel, act: () => void): Cancel {
  const round = (): void => {
    cancel = arm(round, false);
    act();
  };
  let cancel = arm(round, true);
  return () => cancel();
}
