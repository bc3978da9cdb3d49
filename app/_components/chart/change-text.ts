import type { TimelineEntry } from '@/common/fleet/timeline';

/** The node, event text and user. Automated actors are omitted. */
export function changeText({ nodeName, text, actor }: TimelineEntry): string {
  const who = actor === 'agent' || actor === 'server' || text.includes(actor) ? '' : ` (${actor})`;
  return `${nodeName === null ? '' : `${nodeName} `}${text}${who}`;
}
