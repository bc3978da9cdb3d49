'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { CodeLine } from '@/app/_components/ui/code-line';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';
import { isCommandAllowed } from '@/common/fleet/exec-allowlist';

interface RefusalNoticeProps {
  readonly groups: string;
  readonly words: readonly string[];
  readonly total: number;
  readonly stopOnFailure: boolean;
}

/** Names the targets that will refuse a command, and shows how their owner allows it. */
export function RefusalNotice({
  groups,
  words,
  total,
  stopOnFailure,
}: RefusalNoticeProps): ReactElement {
  const { data = [], isPending } = useQuery(
    useTRPC().exec.allowlists.queryOptions({ groups }, { gcTime: 0, retry: false }),
  );
  if (isPending) return <p className="text-ink-3">Checking what the nodes allow…</p>;
  const refusing = data.filter(({ allow }) => allow !== null && !isCommandAllowed(words, allow));
  const inContainers = refusing.filter(({ isInContainer }) => isInContainer);
  const allowable = refusing.filter(({ isInContainer }) => !isInContainer);
  const unchecked = total - data.filter(({ allow }) => allow !== null).length;
  // An allowlist entry cannot contain an argument with spaces, and `*` would allow more.
  const isPlain = words.every((word) => /^[^\s'*]+$/.test(word));
  return (
    <div role="status" className="flex flex-col gap-2">
      {inContainers.length > 0 && (
        <p className="text-warning">
          An agent in a container cannot run commands:{' '}
          {inContainers.map(({ name }) => name).join(', ')}. Install the agent on the host instead.
        </p>
      )}
      {allowable.length > 0 && (
        <>
          <p className="text-warning">
            {formatPlural(allowable.length, 'node')} will refuse this command:{' '}
            {allowable.map(({ name }) => name).join(', ')}. To allow{' '}
            {isPlain ? 'it' : 'all commands as root'}, run this on each host.
          </p>
          <CodeLine
            wrapped
            text={`sudo opsbro agent allow ${isPlain ? `--command '${words.join(' ')}'` : 'commands'}`}
            copyLabel="Copy the command"
          />
        </>
      )}
      {stopOnFailure && refusing.length > 0 && refusing.length < total && (
        <p>
          A refusal is a failure and skips the later batches. To reach the other nodes, narrow the
          targets or clear “Skip later batches after a failure”.
        </p>
      )}
      {unchecked > 0 && (
        <p>
          {formatPlural(unchecked, 'node')} could not be checked and may refuse it. Only the first
          50 are checked, if they are connected and have a current agent.
        </p>
      )}
      {refusing.length === 0 && unchecked <= 0 && <p>Every target allows this command.</p>}
    </div>
  );
}
