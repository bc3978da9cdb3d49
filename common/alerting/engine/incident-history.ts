import { grouped } from '@/common/base/grouped';
import type { IncidentLine } from './alert-effects';
import { currentView, endedTitle, type OpenIncident, type Subject } from './open-incident';
import { displayName } from './parents';
import { titleOf } from './title';

/** More are counted. */
const CHILDREN_MAX = 10;

/** Summarises simultaneous changes in one entry each for firing, resolved and unreachable. */
export function takeHistory(incident: OpenIncident, nowMs: number): readonly IncidentLine[] {
  const changed = [...incident.changed].filter(({ condition }) => !condition.isUnreachable);
  const children = [...incident.changed].filter(({ condition }) => condition.isUnreachable);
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
  const texts = [
    ...childTexts(children),
    ...(incident.departures.length > 0 ? [listText(incident.departures.splice(0), '; ')] : []),
    ...(ended.length > 0 ? [endedTitle(incident.id, ended)] : []),
  ];
  const closing = incident.closedMs === null ? -1 : texts.length - 1;
  const changes = texts.map((text, at) => line(at === closing ? 'closed' : 'changed', text));
  return [...lines, ...changes, ...takeAcks(incident, nowMs)];
}

function childTexts(children: readonly Subject[]): readonly string[] {
  const stateOf = ({ condition, isGone }: Subject): string => {
    if (condition.severity !== 'ok') return 'unreachable';
    return isGone ? 'no longer monitored' : 'reachable again';
  };
  return [...grouped(children, stateOf)].map(([state, some]) => {
    const names = some.map(({ condition }) => displayName(condition));
    return `${state}: ${listText(names.sort(), ', ')}`;
  });
}

function listText(parts: readonly string[], separator: string): string {
  const more = parts.length > CHILDREN_MAX ? ` and ${parts.length - CHILDREN_MAX} more` : '';
  return `${parts.slice(0, CHILDREN_MAX).join(separator)}${more}`;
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
