import { compileMatcher } from '@/common/alerting/engine/matcher';
import { spansOf } from '@/common/alerting/engine/node-maintenance';
import type { SilenceSpan } from '@/common/alerting/engine/silence-calendar';
import type { StoredSilence } from '@/server/alerting/silences/silence-store';
import { monitorSubject } from './monitor-problems';
import { ROLE_PREFIX } from './monitor-store';

/** Tests whether a silence would suppress an outage of a monitor, or of a whole `role:ID`. */
export function coveredBy({ matcher }: StoredSilence): (name: string) => boolean {
  const matches = compileMatcher(matcher);
  return (name) => {
    const subject = name.startsWith(ROLE_PREFIX)
      ? {
          ...monitorSubject(''),
          kind: 'node' as const,
          check: null,
          roles: [name.slice(ROLE_PREFIX.length)],
        }
      : monitorSubject(name);
    return matches({ ...subject, severity: 'critical', sinceMs: 0, text: '' }, 'critical');
  };
}

/** Maintenance windows by monitor name, clipped to the period. They may overlap. */
export function monitorMaintenance(
  silences: readonly StoredSilence[],
  within: SilenceSpan,
): (name: string) => readonly SilenceSpan[] {
  const calendars = silences.map((silence) => {
    const covers = coveredBy(silence);
    let spans: readonly SilenceSpan[] | undefined;
    return (name: string) => {
      if (!covers(name)) return [];
      spans ??= spansOf(silence, within);
      return spans;
    };
  });
  return (name) => calendars.flatMap((calendar) => calendar(name));
}
