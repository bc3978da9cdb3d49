import type { Watch, WatchInput } from '@/common/monitoring/watch';

export type WatchKind = 'running' | 'log';

export const WATCH_TITLES = { running: 'Must be running', log: 'Log alert' } as const;

export const RUNNING_LISTS = ['units', 'processes', 'commands', 'containers'] as const;

const EMPTY = {
  summary: '',
  if_group: '',
  units: '',
  processes: '',
  commands: '',
  containers: '',
  for: '15s',
  source: '',
  pattern: '',
  exclude: '',
  count: '1',
  window: '5m',
};

/** The form's text fields. A list has one entry per line. */
export type WatchTexts = typeof EMPTY;

export function textsOf(watch: Watch | undefined): WatchTexts {
  const values = Object.entries({ ...watch, ...watch?.log, ...watch?.running }).filter(
    ([key]) => key in EMPTY,
  );
  return {
    ...EMPTY,
    ...Object.fromEntries(values.map(([key, value]) => [key, [value].flat().join('\n')])),
  };
}

/** The summary and the condition that the fields describe. */
export function conditionOf(
  kind: WatchKind,
  texts: WatchTexts,
  { ignoreCase, allowsTruncation }: { ignoreCase: boolean; allowsTruncation: boolean },
): WatchInput {
  const entries = (text: string, separator: RegExp): string[] =>
    text.split(separator).filter((entry) => entry.trim() !== '');
  const summaryOr = (fallback: string): string => texts.summary.trim() || fallback.slice(0, 200);
  if (kind === 'log') {
    const { pattern } = texts;
    const source = texts.source.trim();
    return {
      summary: summaryOr(`${pattern} in ${source}`),
      log: {
        source,
        pattern,
        exclude: entries(texts.exclude, /\n/),
        ignore_case: ignoreCase,
        count: Number(texts.count),
        window: texts.window.trim(),
        ...(allowsTruncation && { allow_truncation: true }),
      },
    };
  }
  const lists = {
    units: entries(texts.units, /[\s,]+/),
    processes: entries(texts.processes.trim(), /\s*[\n,]\s*/),
    commands: entries(texts.commands.trim(), /\s*\n\s*/),
    containers: entries(texts.containers, /[\s,]+/),
  };
  return {
    summary: summaryOr(`${Object.values(lists).flat().join(', ')} running`),
    running: { ...lists, for: texts.for.trim() },
  };
}
