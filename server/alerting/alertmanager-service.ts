import type { AlertmanagerMessage } from '@/common/alerting/alertmanager';
import { severityOf } from '@/common/alerting/severity-label';
import type { Clock } from '@/common/base/clock';
import { digestOf } from '@/common/base/digest';
import { parseDuration } from '@/common/base/duration';
import type { Database } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import type { ProblemSource } from '@/server/platform/problem-source';
import { EXTERNAL_ALERT_TTL_MS, storedAlertSource } from './external-alert-queries';
import {
  deleteUnlistedAlerts,
  resolveExternalAlerts,
  saveExternalAlerts,
} from './external-alert-store';

export interface AlertmanagerServiceDeps {
  readonly database: Database;
  readonly audit: AuditService;
  readonly bus: Bus;
  readonly clock: Clock;
}

/** Alertmanager delays a repeat until the next `group_interval`, by default five minutes. */
const REPEAT_DELAY_MS = 10 * 60_000;

export const alertmanagerProblems: ProblemSource = storedAlertSource('alertmanager');

/** Receives Alertmanager alerts, so that all notifications come from one place. */
export function createAlertmanagerService({
  database,
  audit,
  bus,
  clock,
}: AlertmanagerServiceDeps) {
  return {
    async receive(message: AlertmanagerMessage, by: Actor): Promise<{ readonly taken: number }> {
      const { receiver = '', groupKey, truncatedAlerts = 0, repeatInterval = '' } = message;
      const now = new Date(clock.wallMs());
      const group =
        groupKey === undefined ? null : digestOf(`${by.user.id} ${receiver} ${groupKey}`);
      const alerts =
        truncatedAlerts === 0
          ? message.alerts
          : [...message.alerts, truncationAlert(truncatedAlerts, group)];
      const repeatMs = parseDuration(repeatInterval);
      const expiresAt =
        repeatMs === undefined
          ? null
          : new Date(
              now.getTime() + Math.min(2 * repeatMs + REPEAT_DELAY_MS, EXTERNAL_ALERT_TTL_MS),
            );
      const rows = alerts.map((alert) => ({ ...rowOf(alert, now), group, expiresAt }));
      const isFiring = new Set(
        alerts.filter(({ status }) => status === 'firing').map(({ fingerprint }) => fingerprint),
      );
      const firing = [...new Map(rows.map((row) => [row.fingerprint, row])).values()].filter(
        (row) => isFiring.has(row.fingerprint),
      );
      const over = rows.map((row) => row.fingerprint).filter((one) => !isFiring.has(one));
      await database.transaction(async (sql) => {
        let ended = await resolveExternalAlerts(sql, over);
        if (group !== null && truncatedAlerts === 0)
          ended += await deleteUnlistedAlerts(sql, group, [...isFiring]);
        const added = await saveExternalAlerts(sql, firing);
        // Alertmanager resends firing alerts, which does not count as a change.
        const began = added.filter(({ isNew }) => isNew).length;
        if (began + ended === 0) return;
        const after = { began, ended };
        await audit.record(sql, { by, action: 'alertmanager.receive', target: 'alerts', after });
      });
      bus.publish({ kind: 'alerts', what: 'outside', id: '' });
      return { taken: message.alerts.length };
    },
  };
}

function truncationAlert(
  count: number,
  group: string | null,
): AlertmanagerMessage['alerts'][number] {
  const summary = `Alertmanager omitted ${count} alerts from a message. Set max_alerts to 0 in its webhook configuration.`;
  return {
    status: 'firing',
    labels: { alertname: 'AlertsTruncated' },
    annotations: { summary },
    startsAt: '',
    generatorURL: '',
    fingerprint: `truncated:${group ?? ''}`,
  };
}

function rowOf(
  {
    labels,
    annotations,
    startsAt,
    fingerprint,
    generatorURL: link,
  }: AlertmanagerMessage['alerts'][number],
  now: Date,
) {
  const { alertname = 'unnamed', severity = '' } = labels;
  const { summary, description = '' } = annotations;
  return {
    fingerprint,
    name: alertname,
    severity: severityOf(severity),
    since: dateOf(startsAt, now).toISOString(),
    text: summary ?? description,
    labels,
    link,
    saidAt: now.toISOString(),
  };
}

function dateOf(text: string, now: Date): Date {
  const ms = Date.parse(text);
  return Number.isNaN(ms) || ms > now.getTime() || ms < 0 ? now : new Date(ms);
}
