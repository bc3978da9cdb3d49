import { hostname, userInfo } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LocalClient } from '@/agent/api/local/local-client';
import type { Clock } from '@/common/base/clock';
import { type ExecPlan, type ResultGroup, resultText } from '@/common/fleet/exec';
import type { Signer } from '@/common/node/ed25519';
import { ExecRun } from '@/common/node/exec-run';
import { systemClock } from '@/common/node/system-clock';
import type { ExitCode } from './define-command';
import type { Output } from './output';

export interface RemoteRunTools {
  readonly client: LocalClient;
  readonly signer: Signer;
  readonly out: Output;
}

/** The system clock for a command that waits: a pending timer keeps the process alive. */
const foregroundClock: Clock = {
  ...systemClock,
  after(delayMs, callback) {
    const cancelled = new AbortController();
    sleep(Math.max(0, delayMs), undefined, { signal: cancelled.signal }).then(
      callback,
      () => undefined,
    );
    return () => cancelled.abort();
  },
};

/** Runs a plan through the local agent. The key stays in this process, and a signal cancels the run. */
export async function runRemotely(
  plan: ExecPlan,
  { client, signer, out }: RemoteRunTools,
): Promise<ResultGroup[]> {
  let finished = 0;
  const run = new ExecRun(plan, {
    clock: foregroundClock,
    by: `${userInfo().username}@${hostname()}`.slice(0, 200),
    sign: (bytes) => ({ publicKey: signer.publicKey, signature: signer.sign(bytes) }),
    call: client.modules.callExecutor,
    onFinished({ name }, result) {
      out.progress(`${++finished} of ${plan.targets.length} done; ${name}: ${resultText(result)}`);
    },
  });
  const cancel = () => run.cancel();
  process.once('SIGINT', cancel).once('SIGTERM', cancel).once('SIGHUP', cancel);
  await run.finished;
  process.off('SIGINT', cancel).off('SIGTERM', cancel).off('SIGHUP', cancel);
  return run.groups();
}

export function printResults(groups: readonly ResultGroup[], out: Output): void {
  for (const group of groups) {
    const names = group.nodes.map(({ name }) => name).join(', ');
    out.line(out.paint(group.state === 'ok' ? 'green' : 'red', `${names}: ${resultText(group)}`));
    for (const text of [group.stdout, group.stderr]) {
      if (text !== '') out.line(text.replace(/\n$/, '').replace(/^/gm, '  '));
    }
    if (group.isTruncated) out.line(out.paint('yellow', '  (output truncated)'));
  }
}

export function exitCodeOf(groups: readonly ResultGroup[]): ExitCode {
  return groups.every(({ state }) => state === 'ok') ? 0 : 1;
}
