import type { Cancel, Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { OutstandingStep } from '@/common/compliance/convergence';
import type { PacksApplied } from '@/common/protocol/pack-deployments';
import { CONVERGENCE_PROTOCOL } from '@/common/protocol/version';
import { PackStatusSender } from './pack-status-sender';
import type { ServerLink } from './server-link';

/** The source of a revision's files, valid while its connection lasts. */
export interface PackServer {
  /** The source's wall clock, unaffected by local clock jumps. */
  nowMs(): number;
  /** The unverified contents for a non-empty prefix of these hashes. */
  texts(hashes: readonly string[]): Promise<readonly string[]>;
}

/** Receives server-managed packs. */
export interface PackFollower {
  /** @param payload the unvalidated deployments */
  take(payload: unknown, server: PackServer): void;
  /** Calls the listener when a deployment is applied or rejected. */
  onApplied(listener: (applied: PacksApplied) => void): Cancel;
}

/** The enforced rules and generators that are not compliant. */
export interface ConvergenceSource {
  readonly outstanding: () => readonly OutstandingStep[];
  /** Calls the listener when they may have changed. */
  onChange(listener: () => void): Cancel;
}

interface FollowPacks {
  readonly convergence?: ConvergenceSource;
  readonly packs?: PackFollower;
  readonly clock: Clock;
  readonly log: Log;
}

/**
 * Runs for the life of the connection.
 * @param clockSkewMs the local wall clock minus the server's
 */
export function followPacks(
  link: ServerLink,
  { clockSkewMs, protocol }: { readonly clockSkewMs: number; readonly protocol: number },
  { packs, convergence, clock, log }: FollowPacks,
): void {
  if (packs === undefined) return;
  const sender = new PackStatusSender({
    clock,
    log,
    send: (status) => link.reportAppliedPacks(status),
    outstanding: protocol >= CONVERGENCE_PROTOCOL ? convergence?.outstanding : undefined,
  });
  const cancelApplied = packs.onApplied((applied) => sender.applied(applied));
  const cancelChanges = convergence?.onChange(() => void sender.sendChanges());
  void link.ended.then(() => {
    cancelApplied();
    cancelChanges?.();
    sender.stop();
  });
  const aheadMs = clock.wallMs() - clockSkewMs - clock.nowMs();
  const server: PackServer = {
    nowMs: () => clock.nowMs() + aheadMs,
    texts: (hashes) => link.packTexts(hashes),
  };
  link.packs((payload) => packs.take(payload, server));
}
