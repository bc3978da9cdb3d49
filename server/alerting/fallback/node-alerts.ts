import { alertMatcher } from '@/common/alerting/alert-matcher';
import { incidentHistoryQuery, incidentQuery } from '@/common/alerting/alert-query';
import type { IncidentPage, IncidentRow } from '@/common/alerting/incident';
import { silenceEdit } from '@/common/alerting/silence';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { AgentAlertRequest, ForwardedSilence } from '@/common/protocol/node-alerts';
import type { Database } from '@/server/db/database';
import { findNodes } from '@/server/monitoring/watched-node-queries';
import { findClosedIncidents, findOpenIncidents } from '../incidents/incident-list-queries';
import { findMaintenance } from '../silences/node-maintenance';
import type { SilenceService, SilentNode } from '../silences/silence-service';
import { findSilences, lockSilence } from '../silences/silence-store';
import { mayReportFor } from './notifier-store';

export interface NodeAlertsDeps {
  readonly database: Database;
  readonly silences: SilenceService;
  readonly clock: Clock;
}

const ASKS_FOR_PERSON =
  'Only users can manage alerts. Set OPSBRO_TOKEN and OPSBRO_URL, or use the "Alerts" page.';
/** Prevents a misbehaving node from filling the table. */
const SILENCES_MAX = 20;

/** Handles an agent's alert requests, with permissions limited to its own node. */
export type NodeAlerts = (nodeId: string, request: AgentAlertRequest) => Promise<unknown>;

export function createNodeAlerts({ database, silences, clock }: NodeAlertsDeps): NodeAlerts {
  const ownSilences = async (nodeId: string) =>
    (await findSilences(database, clock.wallMs())).filter(
      ({ createdById }) => createdById === `node:${nodeId}`,
    );

  async function silence(
    node: SilentNode,
    { kind, reason, durationMs }: Omit<ForwardedSilence, 'ask' | 'nodeId' | 'id'>,
    id?: string,
  ) {
    if ((await ownSilences(node.nodeId)).length >= SILENCES_MAX) {
      throw new AppError(
        'CONFLICT',
        `${node.name} has reached the limit of ${SILENCES_MAX} silences. Expire one first.`,
      );
    }
    const matcher = alertMatcher.parse({ nodeIds: [node.nodeId] });
    const startsMs = clock.wallMs();
    const edit = silenceEdit.parse({ kind, matcher, reason, startsMs, durationMs });
    return { id: (await silences.create(edit, node, id)).id };
  }

  /** Accepted from the node, or from its zone's notifier while it is stale. */
  async function take(askedBy: string, { nodeId, id, ...request }: ForwardedSilence) {
    if (nodeId !== askedBy && !(await mayReportFor(database, askedBy, nodeId, clock.wallMs()))) {
      throw new AppError('FORBIDDEN', `Only ${nodeId} can create its own silences.`);
    }
    // Several nodes forward the same silence, and a user may have expired it since.
    if (await lockSilence(database, id)) return { id };
    const [found] = await findNodes(database, [nodeId]);
    try {
      return await silence({ nodeId, name: found?.name ?? nodeId, saidBy: askedBy }, request, id);
    } catch (error) {
      // Another node may have forwarded it concurrently.
      if (await lockSilence(database, id)) return { id };
      throw error;
    }
  }

  return async (nodeId, request) => {
    const [found] = await findNodes(database, [nodeId]);
    const node = { nodeId, name: found?.name ?? nodeId };
    switch (request.ask) {
      case 'incidents':
        return rowsForNode(await findOpenIncidents(database, incidentQuery.parse({ nodeId })));
      case 'history':
        return rowsForNode(
          await findClosedIncidents(database, incidentHistoryQuery.parse({ nodeId })),
        );
      case 'silences': {
        const ids = new Set((await ownSilences(nodeId)).map(({ id }) => id));
        return (await silences.list(false)).filter(({ id }) => ids.has(id));
      }
      case 'maintenance': {
        const maintenanceOf = await findMaintenance(database, clock.wallMs());
        return maintenanceOf({ id: nodeId, memberOf: found?.groups ?? [] });
      }
      case 'silence':
        return silence(node, request);
      case 'take-silence':
        return take(nodeId, request);
      case 'unsilence': {
        const own = await ownSilences(nodeId);
        const ended = own.filter(({ id }) => request.id === undefined || id === request.id);
        for (const { id } of ended) await silences.end(id, node);
        return { ended: ended.length };
      }
      case 'acknowledge':
      case 'unacknowledge':
        throw new AppError('FORBIDDEN', ASKS_FOR_PERSON);
    }
  };
}

/** A service's response may name recipients, which a node must not learn. */
function rowsForNode({ rows }: IncidentPage): readonly IncidentRow[] {
  return rows.map(({ notifications = [], ...row }) => ({
    ...row,
    notifications: notifications.map((one) => ({ ...one, reason: '' })),
  }));
}
