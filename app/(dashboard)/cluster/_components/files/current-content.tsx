import { useQuery } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { useTRPC } from '@/app/_lib/trpc';
import type { GeneratorChange } from '@/common/compliance/generator-view';

/** A generated file on the node that changed it last, fetched on demand. */
export function CurrentContent({ nodeId, nodeName, changes }: GeneratorChange): ReactElement {
  const [isOpen, setOpen] = useState(false);
  return (
    <Disclosure summary={`Current content on ${nodeName}`} onToggle={() => setOpen(!isOpen)}>
      <div className="flex flex-col gap-2 pl-6">
        {isOpen && changes.map((id) => <Content key={id} nodeId={nodeId} id={id} />)}
      </div>
    </Disclosure>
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
