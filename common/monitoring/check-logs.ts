import { z } from 'zod';
import { matchesPattern } from '@/common/fleet/exec-allowlist';
import { containerOf, containerSource } from '@/common/fleet/log-source';
import { unitsOfService } from '@/common/fleet/unit-facts';
import type { CheckTraits } from './check-traits';
import { watchKey } from './watch-check';

/** What a node has reported about the log of a check's problem. */
export interface LogHints {
  /** The file, unit or container that the problem is about; otherwise empty. */
  readonly source: string;
  /** The unit of the check's service; otherwise empty. */
  readonly unit: string;
  /** The check's pack; empty without a check. */
  readonly pack: string;
  /** False if systemd is not running, so that units have no log. */
  readonly hasJournal: boolean;
}

export interface LogSubject {
  readonly check: string;
  /** Empty for a check without items. */
  readonly item: string;
  readonly traits: CheckTraits;
}

/** The collectors that `logHintsOf` reads. */
export const LOG_COLLECTORS = ['log_alerts', 'must_run', 'systemd_units'] as const;

export type LogCollectors = Partial<
  Record<(typeof LOG_COLLECTORS)[number], { readonly state: string; readonly facts: unknown }>
>;

const byWatch = z.record(z.string(), z.unknown());
const logAlert = z.object({ source: z.string(), last_file: z.string().optional() });

export function logHintsOf(subject: LogSubject, collectors: LogCollectors): LogHints {
  const { systemd_units: systemd } = collectors;
  const [first] = unitsOfService(systemd?.facts, subject.traits.units ?? []);
  return {
    source: ownSourceOf(subject, collectors),
    unit: first?.unit ?? '',
    pack: subject.check.split('.', 1).join(),
    hasJournal: systemd?.state !== 'not-eligible',
  };
}

function ownSourceOf({ check, item, traits }: LogSubject, collectors: LogCollectors): string {
  const watchIn = (name: keyof LogCollectors): unknown =>
    byWatch.safeParse(collectors[name]?.facts).data?.[watchKey(check)];
  const log = logAlert.safeParse(watchIn('log_alerts')).data;
  if (log !== undefined) return log.last_file ?? log.source;
  // A "must be running" check puts the kind before every name but a unit's.
  const isWatched = watchIn('must_run') !== undefined;
  if (isWatched && item.startsWith('container '))
    return containerSource(item.slice('container '.length));
  // Neither units nor containers have a space in their name, unlike the item that reports a limit.
  if (item === '' || item.includes(' ')) return '';
  if (traits.itemKind === 'container') return containerSource(item);
  return traits.itemKind === 'unit' || isWatched ? item : '';
}

/**
 * The log to open first. A problem's own log is chosen even if the host does not allow it, so that
 * the error says what to allow.
 * @param allowed the node's listing of files, containers and unit patterns
 */
export function chooseLogSource(hints: LogHints, allowed: readonly string[]): string {
  const { source, unit, pack, hasJournal } = hints;
  // Agents before version 0.5.0 do not report which file of a glob matched.
  if (source !== '') return allowed.find((one) => matchesPattern(one, source)) ?? source;
  const short = (name: string): string => name.replace(/\.service$/, '');
  if (unit !== '' && allowed.some((one) => matchesPattern(short(unit), short(one)))) return unit;
  const readable = allowed.filter(
    (one) => hasJournal || one.startsWith('/') || containerOf(one) !== undefined,
  );
  return readable.find((one) => one.includes(pack)) ?? (unit || (readable[0] ?? ''));
}
