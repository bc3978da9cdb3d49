import type { TimelineEntry } from '@/common/fleet/timeline';

/** `web-1 agent started (Ada Lovelace)`; machines need no mention. */
export function changeText({ nodeName, text, actor }: TimelineEntry): string {
  const who = actor === 'agent' || actor === 'server' || text.includes(actor) ? '' : ` (${actor})`;
  return `${nodeName === null ? '' : `${nodeName} `}${text}${who}`;
}
