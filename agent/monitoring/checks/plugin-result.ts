import type { PluginExit } from '@/agent/platform/plugin-process';
import { runSandboxed, sandboxHint } from '@/agent/platform/plugin-sandbox';
import { RESULT_STATES, type ResultState } from '@/common/base/check-state';
import type { Clock } from '@/common/base/clock';
import { ExpressionError } from '@/common/expression/errors';
import type { EvaluationContext } from '@/common/expression/frame';
import { Meter } from '@/common/expression/limits';
import { createPath } from '@/common/expression/path';
import { textOf } from '@/common/expression/show';
import { Missing } from '@/common/expression/values';
import { lackingValue } from '@/common/monitoring/evaluate-check';
import { type PerfValue, parsePerfdata } from '@/common/monitoring/perfdata';
import { fillMacros } from '@/common/monitoring/plugin-arguments';
import type { CompiledCheck } from './compiled-check';
import { SERIES_MAX } from './perf-series';

/** A plugin's parsed output. */
export interface PluginResult {
  readonly state: ResultState;
  readonly output: string;
  readonly perfdata: readonly PerfValue[];
}

export interface PluginDeps {
  readonly clock: Clock;
  readonly searchPath: string;
  readonly privileged?: readonly string[] | undefined;
  readonly signal: AbortSignal;
}

/** Runs a check's program. Any failure gives an unknown result with the reason. Never rejects. */
export async function runPluginCheck(
  check: CompiledCheck,
  around: EvaluationContext,
  deps: PluginDeps,
): Promise<PluginResult> {
  const words = filledWords(check, around);
  if (words instanceof Missing) return { ...lackingValue(words), perfdata: [] };
  const { source } = check.definition;
  const timeoutMs = source.kind === 'plugin' ? source.timeoutMs : 0;
  const { clock, searchPath, privileged, signal } = deps;
  if (signal.aborted) return unknown('the agent is stopping');
  const call = { words, timeoutMs, searchPath, privileged, signal };
  const exit = await runSandboxed(call, clock);
  const result = pluginResult(exit);
  return { ...result, output: result.output + sandboxHint(call, exit) };
}

/**
 * Exit codes 0 to 3 are states; any other is unknown. The first line is the output. Performance
 * data follows a `|` on that line, and the first `|` on later lines.
 * https://www.monitoring-plugins.org/doc/guidelines.html#PLUGOUTPUT
 */
function pluginResult(end: PluginExit): PluginResult {
  if (end.is === 'failed') return unknown(inPlainWords(end.reason));
  const { code, stdout, stderr } = end;
  const { text, perfdata } = parseOutput(stdout);
  const output = text === '' ? stderr.trim() : text;
  const state = RESULT_STATES[code];
  if (state === undefined) return { ...unknown(`exit code ${code}: ${output}`), perfdata };
  return { state, output: output === '' ? '(no output)' : output, perfdata };
}

export function parseOutput(stdout: string): { text: string; perfdata: PerfValue[] } {
  const [first = '', ...rest] = stdout.split('\n');
  const long = rest.join('\n');
  const [line, linePerf] = parted(first);
  const [more, morePerf] = parted(long);
  const text = `${line.trim()}\n${more}`.trim();
  const problems: string[] = [];
  const perfdata = parsePerfdata(`${linePerf} ${morePerf}`, undefined, (item) =>
    problems.push(`ambiguous comma in ${item}`),
  );
  const labels = new Set(perfdata.map(({ label }) => label));
  if (labels.size < perfdata.length) problems.push('duplicate labels (quote labels with spaces)');
  if (labels.size > SERIES_MAX) problems.push(`more than ${SERIES_MAX} labels`);
  const note =
    problems.length === 0 ? '' : `\nSome performance data was not stored: ${problems[0]}`;
  return { text: `${text}${note}`.trim(), perfdata };
}

function parted(text: string): [before: string, behind: string] {
  const at = text.indexOf('|');
  return at === -1 ? [text, ''] : [text.slice(0, at), text.slice(at + 1)];
}

/** @returns the command line, or the reason why it cannot run */
function filledWords(check: CompiledCheck, around: EvaluationContext): string[] | Missing {
  const { source } = check.definition;
  const written = source.kind === 'plugin' ? source.words : [];
  const found =
    check.file.root === undefined
      ? check.words.map((template) => templateText(() => template.fill(around)))
      : written.map((word) => macroText(word, check, around));
  const words: string[] = [];
  for (const word of found) {
    if (word instanceof Missing) return word;
    if (word.text.includes('\0')) return new Missing('an argument contains a NUL byte');
    words.push(word.text);
  }
  return words;
}

type Word = { readonly text: string } | Missing;

function templateText(fill: () => string | Missing): Word {
  try {
    const text = fill();
    return text instanceof Missing ? text : { text };
  } catch (error) {
    if (error instanceof ExpressionError) return new Missing(error.sentence);
    throw error;
  }
}

/** Resolves macros as the original does: in the check, then its pack, then the configuration. */
function macroText(
  word: string,
  { definition: { source } }: CompiledCheck,
  { scope }: EvaluationContext,
): Word {
  const own = source.kind === 'plugin' ? source.macros : {};
  const filled = fillMacros(word, (name) => {
    if (Object.hasOwn(own, name)) return own[name];
    for (const root of ['parameters', 'configuration']) {
      const value = scope.lookup(createPath(root, name.split('.')));
      if (!(value instanceof Missing)) return textOf(value, new Meter());
    }
    return undefined;
  });
  if ('text' in filled) return filled;
  return new Missing(`the macro $${filled.missing}$ has no value and no default`);
}

function unknown(output: string): PluginResult {
  return { state: 'unknown', output, perfdata: [] };
}

/** Node.js reports a program that cannot start as `spawn check_disk ENOENT`. */
function inPlainWords(reason: string): string {
  return reason
    .replace(/^spawn (.+) ENOENT$/, 'the program $1 was not found (ENOENT)')
    .replace(/^spawn (.+) EACCES$/, 'the program $1 is not executable (EACCES)');
}
