'use client';

import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import type { ReactElement } from 'react';
import { FormError } from '@/app/_components/ui/form-error';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';

/** Names the monitors that would lack a probing node without this node. */
export function DependentMonitors({ nodeId }: { nodeId: string }): ReactElement | null {
  const { data = [], error } = useQuery(
    useTRPC().monitors.dependingOn.queryOptions({ nodeId }, { gcTime: 0 }),
  );
  if (error !== null)
    return <FormError>{`Failed to list this node’s monitors: ${error.message}`}</FormError>;
  if (data.length === 0) return null;
  return (
    <div className="rounded-md border border-warning p-3 text-ink">
      <p>
        Without this node, {formatPlural(data.length, 'monitor')} cannot be probed, and will be
        unknown until you choose another probing node:
      </p>
      <ul className="mt-1 max-h-40 overflow-y-auto [overflow-wrap:anywhere]">
        {data.map(({ name, title }) => (
          <li key={name} className="py-0.5">
            <Link href={`/monitors/${name}`} prefetch={false} className="text-accent underline">
              {title}
            </Link>
          </li>
        ))}
      </ul>
    </div>
  );
}
