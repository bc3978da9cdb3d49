import type { Cancel, Clock } from '@/common/base/clock';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import type { Bus } from '@/server/platform/live/bus';
import { RENEWED_MS } from './deployment-signer';

/**
 * Has agents that stay connected told of their packs again and again: what they hold is signed anew
 * then, so that they can hand it on for hours after this server is gone.
 */
export function renewDeployments({
  clock,
  bus,
}: {
  readonly clock: Clock;
  readonly bus: Bus;
}): Cancel {
  let cancel: Cancel = () => undefined;
  const wait = () => {
    cancel = clock.after(RENEWED_MS, () => {
      bus.deliver({ kind: 'packs', scope: GLOBAL_SCOPE });
      wait();
    });
  };
  wait();
  return () => cancel();
}
