import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { PacksApplied } from '@/common/protocol/pack-deployments';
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

interface FollowPacks {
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
  clockSkewMs: number,
  { packs, clock, log }: FollowPacks,
): void {
  if (packs === undefined) return;
  const cancel = packs.onApplied((applied) => {
    link.reportAppliedPacks(applied).catch((error: unknown) => {
      log.info('failed to report pack status', { reason: messageOf(error) });
    });
  });
  void link.ended.then(cancel);
  const aheadMs = clock.wallMs() - clockSkewMs - clock.nowMs();
  const server: PackServer = {
    nowMs: () => clock.nowMs() + aheadMs,
    texts: (hashes) => link.packTexts(hashes),
  };
  link.packs((payload) => packs.take(payload, server));
}
