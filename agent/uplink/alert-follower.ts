import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import type { Cancel } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { ServerLink } from './server-link';

/** Takes what an agent needs to tell people of alerts without its server, and says what it told. */
export interface AlertFollower {
  /** What people were told that the server may not know; undefined for nothing. */
  readonly unreported: SavedAlerts | undefined;
  /** The server knows this now. */
  reported(told: SavedAlerts): void;
  /** Calls when there is something unreported. */
  onUnreported(tell: () => void): Cancel;
  /** @param said unchecked */
  take(said: unknown): void;
}

interface FollowAlerts {
  readonly alerts?: AlertFollower;
  readonly log: Log;
}

/** For as long as the connection lasts. What was told goes up first, lest the server tells it again. */
export async function followAlerts(link: ServerLink, { alerts, log }: FollowAlerts): Promise<void> {
  if (alerts === undefined) return;
  const report = async () => {
    const told = alerts.unreported;
    if (told === undefined) return;
    try {
      await link.alertsTold(told);
      alerts.reported(told);
    } catch (error) {
      log.warn('failed to upload the notification log', { reason: messageOf(error) });
    }
  };
  if (alerts.unreported !== undefined) await report();
  const cancel = alerts.onUnreported(() => void report());
  void link.ended.then(cancel);
  link.alerts((said) => alerts.take(said));
}
