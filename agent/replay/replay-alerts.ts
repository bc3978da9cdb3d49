import { severityOfCheck } from '@/common/alerting/alert';
import { alertMatcher } from '@/common/alerting/alert-matcher';
import { alertRoute, channelTerms } from '@/common/alerting/alert-route';
import { AlertEngine } from '@/common/alerting/engine/alert-engine';
import type { CheckReport } from '@/common/monitoring/check-report';

const RECIPIENTS = 'people';
const SOURCE = { name: 'replay', url: null };

/**
 * Simulates one node's warning and critical notifications. Recordings store the titles, so these
 * name only the check and its state, and the group wait is fixed.
 */
export class ReplayAlerts {
  readonly #node: string;
  readonly #engine = new AlertEngine({
    settings: {
      routes: [
        alertRoute.parse({
          name: 'all',
          matcher: alertMatcher.parse({}),
          gatherMs: 30_000,
          steps: [{ afterMs: 0, channelIds: [RECIPIENTS] }],
        }),
      ],
      channels: { [RECIPIENTS]: channelTerms.parse({}) },
      silences: [],
      source: SOURCE,
      fleet: { nodes: 1, relays: {}, roles: [] },
    },
  });
  #notifications: string[] = [];

  constructor(node: string) {
    this.#node = node;
  }

  /** Evaluates the node's current check results. */
  look(reports: readonly CheckReport[], groups: readonly string[], wallMs: number): void {
    const node = { nodeId: this.#node, nodeName: this.#node, zone: '', groups };
    const conditions = reports.map(({ id, state, applies, sinceMs, isFlapping, traits }) => {
      const severity = applies ? severityOfCheck(state) : 'ok';
      const key = `check:${this.#node}:${id}`;
      return {
        ...node,
        key,
        kind: 'check',
        check: id,
        severity,
        sinceMs,
        text: '',
        neverWorked: severity === 'unknown',
        isFlapping,
        ...(traits && { traits }),
      } as const;
    });
    this.#engine.observe(conditions, wallMs);
    for (const { message } of this.#engine.advance(wallMs).messages) {
      this.#notifications.push(
        ...message.incidents.map(({ title }) => `${message.kind}: ${title}`),
      );
    }
  }

  /** Notifications since the previous call. */
  take(): readonly string[] {
    const notifications = this.#notifications;
    this.#notifications = [];
    return notifications;
  }
}
