import { NOTE_STATUS_LABELS } from '@/common/monitoring/incident-note';
import {
  FEED_PATH,
  maintenanceText,
  type PublicStatus,
  periodText,
} from '@/common/monitoring/public-status';
import { xmlText } from './xml-text';

const ENTRIES_MAX = 100;

interface Entry {
  /** Stable, because readers announce each new ID. */
  readonly id: string;
  readonly title: string;
  readonly text: string;
  readonly updatedMs: number;
}

/** The status page as an Atom feed (RFC 4287). */
export function statusFeed(status: PublicStatus, origin: string): string {
  const page = xmlText(new URL('/status', origin).href);
  const entries = entriesOf(status)
    .sort((a, b) => b.updatedMs - a.updatedMs)
    .slice(0, ENTRIES_MAX);
  const body = entries.map(
    ({ id, title, text, updatedMs }) => `
  <entry>
    <id>${page}#${encodeURIComponent(id)}</id>
    <title>${xmlText(title)}</title>
    <link href="${page}"/>
    <updated>${new Date(updatedMs).toISOString()}</updated>
    <content type="text">${xmlText(text)}</content>
  </entry>`,
  );
  return `<?xml version="1.0" encoding="utf-8"?>
<feed xmlns="http://www.w3.org/2005/Atom">
  <id>${page}</id>
  <title>${xmlText(status.title)}</title>
  <author><name>${xmlText(status.title)}</name></author>
  <link href="${page}"/>
  <link rel="self" href="${xmlText(new URL(FEED_PATH, origin).href)}"/>
  <updated>${new Date(entries[0]?.updatedMs ?? status.atMs).toISOString()}</updated>${body.join('')}
</feed>
`;
}

function entriesOf({ notes, incidents, maintenance }: PublicStatus): Entry[] {
  return [
    ...notes.flatMap(({ title, labels, updates }) =>
      updates.map(({ id, status, text, editedMs }) => ({
        id,
        title: `${NOTE_STATUS_LABELS[status]}: ${title}`,
        text: labels.length === 0 ? text : `${text}\n\nAffected: ${labels.join(', ')}`,
        updatedMs: editedMs,
      })),
    ),
    ...incidents.map((outage) => {
      const ending = outage.isPaused ? 'Monitoring paused' : 'Outage ended';
      const event = outage.endMs === null ? 'Outage' : ending;
      return {
        id: `${event}-${outage.startMs}-${outage.label}`,
        title: `${event}: ${outage.label}`,
        text: periodText(outage),
        updatedMs: outage.endMs ?? outage.startMs,
      };
    }),
    ...maintenance.map((window) => ({
      id: `maintenance-${window.startMs}-${window.endMs}`,
      title: `Maintenance: ${window.label}`,
      text: maintenanceText(window),
      updatedMs: window.announcedMs,
    })),
  ];
}
