import { setTimeout as sleep } from 'node:timers/promises';
import { isTimedOut } from '@/agent/api/local/call-agent';
import { formatDuration } from '@/common/base/duration';
import { systemClock } from '@/common/node/system-clock';
import type { Output } from './output';

const ASK_EVERY_MS = 200;

export interface Waiting<Answer> {
  readonly timeoutMs: number;
  readonly out: Pick<Output, 'progress'>;
  ask(): Promise<Answer>;
  isDone(answer: Answer): boolean;
  /** Describes the pending condition. */
  describe(answer: Answer): string;
}

/**
 * Polls and shows progress on the terminal. A request that a busy agent leaves unanswered is
 * repeated until the timeout.
 * @returns the last response
 */
export async function waitUntil<Answer>(waiting: Waiting<Answer>): Promise<Answer> {
  const startMs = systemClock.nowMs();
  for (;;) {
    const answer = await askUntil(waiting, startMs + waiting.timeoutMs);
    const waitedMs = systemClock.nowMs() - startMs;
    if (waiting.isDone(answer) || waitedMs >= waiting.timeoutMs) return answer;
    waiting.out.progress(`${waiting.describe(answer)} (${formatDuration(waitedMs)})`);
    await sleep(Math.min(ASK_EVERY_MS, waiting.timeoutMs - waitedMs));
  }
}

async function askUntil<Answer>(waiting: Waiting<Answer>, untilMs: number): Promise<Answer> {
  for (;;) {
    try {
      return await waiting.ask();
    } catch (error) {
      if (!isTimedOut(error) || systemClock.nowMs() >= untilMs) throw error;
    }
  }
}
