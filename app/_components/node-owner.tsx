'use client';
import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { useTRPC } from '@/app/_lib/trpc';

/** A node's owner and note; nothing if it has neither or was removed. */
export function NodeOwner({ nodeId }: { readonly nodeId: string }): ReactElement | null {
  const options = { staleTime: 10_000, gcTime: 0, retry: false };
  const { data } = useQuery(useTRPC().nodes.find.queryOptions({ nodeId }, options));
  const rows = Object.entries({ Owner: data?.owner, Note: data?.note }).filter(([, text]) => text);
  if (rows.length === 0) return null;
  return (
    <dl className="grid grid-cols-[auto_1fr] gap-x-3 gap-y-0.5">
      {rows.map(([label, text]) => (
        <div key={label} className="contents">
          <dt className="text-ink-3">{label}</dt>
          <dd className="whitespace-pre-line [overflow-wrap:anywhere]">{text}</dd>
        </div>
      ))}
    </dl>
  );
}
