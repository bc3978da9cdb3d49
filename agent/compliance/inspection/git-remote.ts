import { truncationOf } from '@/agent/collectors/service/program-output';
import { redactCredentials } from '@/common/base/redact';
import type { MachineView } from './machine-view';
import { failureOf } from './program-answers';
import type { RemoteAnswer } from './remote-lookups';

const LOOKUP_MS = 20_000;

/** @param ref such as `refs/tags/v1` */
export function remoteCommit(
  url: string,
  ref: string,
  { ask, remote, undeployed }: MachineView,
): Promise<RemoteAnswer<string>> {
  // An annotated tag is an object of its own, and ^{} is its commit.
  const names = [`${ref}^{}`, ref];
  const send = async (): Promise<RemoteAnswer<string>> => {
    const git = ['env', 'GIT_TERMINAL_PROMPT=0', 'git', '-C', '/', 'ls-remote', '--', url];
    const exit = await ask([...git, ...names], { timeoutMs: LOOKUP_MS });
    if (exit.is === 'failed' || exit.code !== 0)
      return { is: 'unreachable', reason: redactCredentials(failureOf(exit)) };
    const truncation = truncationOf(exit.stdout);
    if (truncation !== undefined) return { is: 'unreachable', reason: truncation };
    // A pattern also matches the end of a longer name.
    const rows = [...exit.stdout.matchAll(/^([0-9a-f]{40,64})\t(.*)$/gm)];
    const [commit] = names.flatMap((name) => rows.find((row) => row[2] === name)?.[1] ?? []);
    return commit === undefined
      ? { is: 'refused', reason: 'the remote repository does not have it' }
      : { is: 'answered', value: commit };
  };
  return remote.ask({ key: JSON.stringify([url, ref]), send }, undeployed);
}
