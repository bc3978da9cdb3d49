import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import type { Cancel } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { ServerLink } from './server-link';

/** Receives the fallback alerting configuration and reports sent notifications. */
export interface AlertFollower {
  /** Notifications that the server may lack, if any. */
  readonly unreported: SavedAlerts | undefined;
  /** The server has outdated statuses, by which it would resolve the alerts of that log. */
  readonly isWithheld?: boolean;
  /** Records that the server has received these notifications. */
  reported(saved: SavedAlerts): void;
  /** Calls the listener when there are unreported notifications. */
  onUnreported(listener: () => void): Cancel;
  /** @param payload the unvalidated configuration */
  take(payload: unknown): void;
}

interface FollowAlerts {
  readonly alerts?: AlertFollower;
  readonly log: Log;
}

/**
 * Runs for the life of the connection. Reports sent notifications first, so that the server does
 * not repeat them.
 */
export async function followAlerts(link: ServerLink, { alerts, log }: FollowAlerts): Promise<void> {
  if (alerts === undefined) return;
  const report = async () => {
    const saved = alerts.unreported;
    if (saved === undefined || alerts.isWithheld) return;
    try {
      await link.reportNotifications(saved);
      alerts.reported(saved);
    } catch (error) {
      log.warn('failed to upload the notification log', { reason: messageOf(error) });
    }
  };
  if (alerts.unreported !== undefined) await report();
  const cancel = alerts.onUnreported(() => void report());
  void link.ended.then(cancel);
  link.alerts((payload) => alerts.take(payload));
}
