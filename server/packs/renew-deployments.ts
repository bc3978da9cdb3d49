import type { Cancel, Clock } from '@/common/base/clock';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import type { Bus } from '@/server/platform/live/bus';
import { RENEWED_MS } from './deployment-signer';

/**
 * Periodically re-signs deployments for connected agents, so that they can forward them for hours
 * after a server outage.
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
