import type { IncidentLine } from './alert-effects';
import { currentView, endedTitle, type OpenIncident } from './open-incident';
import { titleOf } from './title';

/** Summarises simultaneous changes in at most two entries: firing and resolved. */
export function takeHistory(incident: OpenIncident, nowMs: number): readonly IncidentLine[] {
  const changed = [...incident.changed];
  incident.changed.clear();
  const line = (kind: IncidentLine['kind'], text: string): IncidentLine => ({
    incidentId: incident.id,
    atMs: nowMs,
    kind,
    text,
    channelId: null,
  });
  const wrong = changed.filter(({ condition }) => condition.severity !== 'ok');
  const ended = changed.filter(({ condition }) => condition.severity === 'ok');
  const lines: IncidentLine[] = [];
  if (wrong.length > 0) {
    const title = titleOf(wrong.map(currentView), 'now');
    if (incident.isReopened) lines.push(line('opened', `reopened: ${title}`));
    else lines.push(line(incident.isKnown ? 'changed' : 'opened', title));
    incident.isReopened = false;
    incident.isKnown = true;
  }
  if (ended.length > 0) {
    const kind = incident.closedMs === null ? 'changed' : 'closed';
    lines.push(line(kind, endedTitle(ended)));
  }
  return [...lines, ...takeAcks(incident, nowMs)];
}

function takeAcks(incident: OpenIncident, nowMs: number): readonly IncidentLine[] {
  return incident.acks.splice(0).map((ack) => ({
    incidentId: incident.id,
    atMs: nowMs,
    kind: ack === null ? 'released' : 'acknowledged',
    text: ack === null ? 'no longer acknowledged' : `${ack.by}: ${ack.comment}`,
    channelId: null,
  }));
}
