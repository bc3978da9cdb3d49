import { runPlugin } from '@/agent/platform/plugin-process';
import { systemClock } from '@/common/node/system-clock';

/** Runs a program on the real host. */
export function runProgram(words: readonly string[], timeoutMs = 30_000) {
  const searchPath = '/usr/sbin:/usr/bin:/sbin:/bin';
  const { signal } = new AbortController();
  return runPlugin({ words, searchPath, timeoutMs, signal }, systemClock);
}
