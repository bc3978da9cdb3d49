import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { LazyDisclosure } from '@/app/_components/ui/lazy-disclosure';
import { useTRPC } from '@/app/_lib/trpc';
import type { GeneratorChange } from '@/common/compliance/generator-view';

/** A generated file on the node that changed it last, fetched on demand. */
export function CurrentContent({ nodeId, nodeName, changes }: GeneratorChange): ReactElement {
  return (
    <LazyDisclosure summary={`Current content on ${nodeName}`}>
      {changes.map((id) => (
        <Content key={id} nodeId={nodeId} id={id} />
      ))}
    </LazyDisclosure>
  );
}

function Content(input: { readonly nodeId: string; readonly id: string }): ReactElement {
  const { data, error } = useQuery(
    useTRPC().compliance.change.queryOptions(input, { retry: false, staleTime: 0, gcTime: 0 }),
  );
  if (data === undefined) return <p className="text-ink-2">{error?.message ?? 'Loading…'}</p>;
  const { text, content, isPrivate } = data;
  if (content === undefined) {
    const reason = isPrivate
      ? 'the file is private, so it stays on the node'
      : 'no content, because this is a command, the file has changed since, or the agent is older';
    return <p className="text-small text-ink-3">{`${text}: ${reason}.`}</p>;
  }
  return (
    <pre className="rounded-md bg-canvas px-3 py-2 font-mono text-small whitespace-pre-wrap">
      {content}
    </pre>
  );
}
