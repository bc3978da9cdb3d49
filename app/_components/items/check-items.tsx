'use client';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import { useCheckUpdates } from '@/app/_lib/use-check-updates';
import { ItemRow } from './item-row';

const SHOWN_AT_FIRST = 8;

interface CheckItemsProps {
  readonly nodeId: string;
  readonly check: string;
}

/** The mounts, units or other items of a node's check, worst first. */
export function CheckItems({ nodeId, check }: CheckItemsProps) {
  const { data, error, refetch } = useQuery(
    useTRPC().checks.list.queryOptions({ nodeId, check }, { gcTime: 0 }),
  );
  useCheckUpdates([nodeId], () => void refetch());
  const [showsAll, setShowsAll] = useState(false);
  const [filter, setFilter] = useState('');
  if (error !== null)
    return <p className="text-critical">Failed to load the items: {error.message}</p>;
  const row = data?.rows[0];
  if (row?.items === undefined || row.items.length === 0) return null;
  const { items } = row;
  const shown = showsAll
    ? items.filter(({ name }) => name.toLowerCase().includes(filter.trim().toLowerCase()))
    : items.slice(0, SHOWN_AT_FIRST);
  return (
    <div className="flex flex-col items-start gap-2">
      {showsAll && (
        <TextField
          label="Filter items"
          name="item"
          autoComplete="off"
          value={filter}
          onChange={({ target }) => setFilter(target.value)}
        />
      )}
      <ul aria-label="Items" className="w-full divide-y divide-line rounded-md border border-line">
        {shown.map((item) => (
          <ItemRow key={item.name} row={row} item={item} />
        ))}
        {shown.length === 0 && <li className="px-3 py-2 text-ink-2">No matching items</li>}
      </ul>
      {!showsAll && items.length > SHOWN_AT_FIRST && (
        <Button variant="quiet" onClick={() => setShowsAll(true)}>
          Show all {items.length} items
        </Button>
      )}
    </div>
  );
}
