import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { SignedSwitch } from '@/common/protocol/enforcement-config';
import type { ServerLink } from './server-link';

/** Receives the kill switch and the waivers. */
export interface EnforcementFollower {
  /** The current kill switch state. */
  readonly held: SignedSwitch | null;
  /**
   * @param payload the unvalidated configuration
   * @param clockSkewMs the local wall clock minus the server's
   */
  take(payload: unknown, clockSkewMs: number): void;
  /** Calls the listener when the switch or waivers change, from any source. */
  onChange(listener: () => void): Cancel;
}

interface FollowEnforcement {
  readonly enforcement?: EnforcementFollower;
  readonly clock: Clock;
  readonly log: Log;
}

const AGAIN_MS = 10_000;

/** Runs for the life of the connection and reports each applied state. */
export function followEnforcement(
  link: ServerLink,
  clockSkewMs: number,
  { enforcement: follower, clock, log }: FollowEnforcement,
): void {
  if (follower === undefined) return;
  let confirmed: SignedSwitch | null = null;
  const confirm = () => {
    const { held } = follower;
    if (held === null || held === confirmed) return;
    confirmed = held;
    link.confirmSwitch(held).catch((error: unknown) => {
      log.info('failed to confirm the kill switch', { reason: messageOf(error) });
      confirmed = null;
      void link.ended.then(clock.after(AGAIN_MS, confirm));
    });
  };
  void link.ended.then(follower.onChange(confirm));
  link.enforcement((payload) => {
    follower.take(payload, clockSkewMs);
    confirm();
  });
}
