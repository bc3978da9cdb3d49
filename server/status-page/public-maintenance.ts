import { readCalendar, type SilenceSpan } from '@/common/alerting/engine/silence-calendar';
import { grouped } from '@/common/base/grouped';
import type { PublicMaintenance } from '@/common/monitoring/public-status';
import type { StoredSilence } from '@/server/alerting/silences/silence-store';
import { coveredBy } from '@/server/monitors/monitor-maintenance';

/** The windows that overlap the period, at their full length, with the services that they affect. */
export function publicMaintenance(
  silences: readonly StoredSilence[],
  services: readonly { readonly name: string; readonly label: string }[],
  within: SilenceSpan,
): PublicMaintenance[] {
  const windows = silences.flatMap((silence) => {
    const covers = coveredBy(silence);
    const affected = services.filter(({ name }) => covers(name));
    if (affected.length === 0) return [];
    return windowsOf(silence, within).map((span) => ({
      span,
      affected,
      createdMs: silence.createdMs,
    }));
  });
  const noticeMs = within.endMs - within.startMs;
  return [...grouped(windows, ({ span }) => `${span.startMs} ${span.endMs}`).values()]
    .flatMap((same) => {
      const span = same[0]?.span;
      if (span === undefined) return [];
      const affected = services.filter((one) =>
        same.some((window) => window.affected.includes(one)),
      );
      const isAll = services.length > 1 && affected.length === services.length;
      return {
        ...span,
        label: isAll ? 'All services' : affected.map(({ label }) => label).join(', '),
        announcedMs: Math.max(span.startMs - noticeMs, ...same.map(({ createdMs }) => createdMs)),
      };
    })
    .sort((a, b) => a.startMs - b.startMs);
}

function windowsOf(silence: StoredSilence, { startMs, endMs }: SilenceSpan): SilenceSpan[] {
  const calendar = readCalendar(silence);
  const windows: SilenceSpan[] = [];
  let span = calendar.next(startMs);
  while (span !== null && span.startMs < endMs) {
    windows.push(span);
    span = span.endMs < endMs ? calendar.next(span.endMs) : null;
  }
  return windows;
}
