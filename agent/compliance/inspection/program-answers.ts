import type { PluginExit } from '@/agent/platform/plugin-process';
import { MINUTE_MS } from '@/common/base/duration';
import { hashOfText } from '@/common/node/text-hash';

export interface AskOptions {
  /** Runs the program outside the service's sandbox. */
  readonly isPrivileged?: boolean;
  /**
   * Everything that the answer depends on, such as the text of the files that the program reads.
   * With it, the answer is reused until this text changes.
   */
  readonly inputs?: string;
  /** Nothing but `inputs` can change the answer, so it does not expire. */
  readonly isLasting?: boolean;
  /** Default: ten seconds. */
  readonly timeoutMs?: number;
}

/** Runs a program that changes nothing. Never rejects. */
export type AskProgram = (words: readonly string[], options?: AskOptions) => Promise<PluginExit>;

interface Answer {
  readonly inputsHash: string;
  readonly askedMs: number;
  readonly exit: Promise<PluginExit>;
}

/** Bounds the effect of an input that a caller does not know, such as an upgraded library. */
const ANSWER_AGE_MAX_MS = 30 * MINUTE_MS;
const ANSWERS_MAX = 256;
const FAILURE_LENGTH_MAX = 400;

/** Reuses successful answers whose inputs are unchanged. The oldest are evicted first. */
export function cachingAnswers(ask: AskProgram, nowMs: () => number): AskProgram {
  const answers = new Map<string, Answer>();
  return async (words, options = {}) => {
    if (options.inputs === undefined) return ask(words, options);
    const key = JSON.stringify(words);
    const inputsHash = hashOfText(options.inputs);
    const known = answers.get(key);
    if (known?.inputsHash === inputsHash && nowMs() - known.askedMs < ageMaxMs(options))
      return known.exit;
    const answer = { inputsHash, askedMs: nowMs(), exit: ask(words, options) };
    answers.delete(key);
    answers.set(key, answer);
    const [oldest] = answers.keys();
    if (oldest !== undefined && answers.size > ANSWERS_MAX) answers.delete(oldest);
    const exit = await answer.exit;
    const hasFailed = exit.is === 'failed' || exit.code !== 0;
    if (hasFailed && answers.get(key) === answer) answers.delete(key);
    return exit;
  };
}

function ageMaxMs({ isLasting }: AskOptions): number {
  return isLasting ? Number.POSITIVE_INFINITY : ANSWER_AGE_MAX_MS;
}

/** Why a program failed, on one line. */
export function failureOf(exit: PluginExit): string {
  if (exit.is === 'failed') return exit.reason;
  const lines = exit.stderr.split('\n').filter((line) => /\w/.test(line));
  return lines.join('; ').slice(0, FAILURE_LENGTH_MAX) || `exit code ${exit.code}`;
}
