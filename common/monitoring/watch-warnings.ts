import { deadPattern } from './dead-patterns';
import { PATTERN_TOKENS } from './grep-syntax';
import type { LogWatch } from './watch';

export interface WatchWarning {
  readonly key: 'source' | 'pattern' | 'exclude';
  readonly message: string;
}

/** Finds the valid patterns of a log alert that may not match what their author means. */
export function watchWarnings(log: LogWatch | undefined): WatchWarning[] {
  if (log === undefined) return [];
  const dead = deadPattern(log);
  const message = wildcardAdvice(log.source);
  return [
    ...(message === undefined ? [] : [{ key: 'source' as const, message }]),
    ...(dead === undefined ? [] : [dead]),
    ...bracketWarnings('pattern', log.pattern),
    ...log.exclude.flatMap((pattern) => bracketWarnings('exclude', pattern)),
  ];
}

/** For a source with a shell's other wildcards, which are literal here. */
export function wildcardAdvice(source: string): string | undefined {
  const wider = source.replace(/(?:[*?]|\[[^/\]]+\]+|\{[^/}]+\})+/g, '*');
  if (wider === source) return undefined;
  const fix = /\*.*\//.test(wider) ? 'add a log alert for each directory' : `write ${wider}`;
  return `only * in the file name is a wildcard. To match several files, ${fix}`;
}

function bracketWarnings(key: WatchWarning['key'], pattern: string): WatchWarning[] {
  const respelled = (spell: (bracket: string) => string): string =>
    pattern.replace(PATTERN_TOKENS, (token) =>
      /^\\[<>]$/.test(token) ? spell(token.slice(1)) : token,
    );
  const literal = respelled((bracket) => bracket);
  if (literal === pattern) return [];
  const message = `\\< and \\> also match word boundaries. Write '${literal}' for only the characters, as in 0.2.0, or '${respelled(() => '\\b')}' for word boundaries`;
  return [{ key, message }];
}
