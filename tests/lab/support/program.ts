import type { ChildProcess, Serializable } from 'node:child_process';
import { once } from 'node:events';

/** Optionally sends a message to a forked program, and returns its next message. */
export async function answerOf<Answer>(program: ChildProcess, to?: Serializable): Promise<Answer> {
  if (!program.connected) throw new Error('a program of the lab has ended');
  const answered = new AbortController();
  const ended = once(program, 'exit', { signal: answered.signal }).then(([code, signal]) => {
    throw new Error(`a program of the lab ended by itself, with ${signal ?? code}`);
  });
  ended.catch(() => undefined);
  if (to !== undefined) program.send(to);
  const [answer] = (await Promise.race([once(program, 'message'), ended])) as [Answer];
  answered.abort();
  return answer;
}
