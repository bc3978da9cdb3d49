import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { PacksApplied } from '@/common/protocol/pack-deployments';
import type { ServerLink } from './server-link';

/** Where a revision is fetched from, for as long as its connection lasts. */
export interface PackServer {
  /** Its wall clock: a jump of our own changes nothing. */
  nowMs(): number;
  /** The texts of the first of these hashes, at least one; unchecked. */
  texts(hashes: readonly string[]): Promise<readonly string[]>;
}

/** Takes the packs that the server owns. */
export interface PackFollower {
  /** @param said unchecked */
  take(said: unknown, server: PackServer): void;
  /** Calls whenever something was taken or refused. */
  onTaken(tell: (taken: PacksApplied) => void): Cancel;
}

interface FollowPacks {
  readonly packs?: PackFollower;
  readonly clock: Clock;
  readonly log: Log;
}

/** For as long as the connection lasts. @param clockSkewMs own wall clock minus the server's */
export function followPacks(
  link: ServerLink,
  clockSkewMs: number,
  { packs, clock, log }: FollowPacks,
): void {
  if (packs === undefined) return;
  const cancel = packs.onTaken((taken) => {
    link.packsTaken(taken).catch((error: unknown) => {
      log.info('failed to report pack status', { reason: messageOf(error) });
    });
  });
  void link.ended.then(cancel);
  const aheadMs = clock.wallMs() - clockSkewMs - clock.nowMs();
  const server: PackServer = {
    nowMs: () => clock.nowMs() + aheadMs,
    texts: (hashes) => link.packTexts(hashes),
  };
  link.packs((said) => packs.take(said, server));
}
