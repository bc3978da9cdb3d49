'use client';
import { keepPreviousData, useQuery, useQueryClient } from '@tanstack/react-query';
import { useId, useState } from 'react';
import { Input } from '@/app/_components/ui/input';
import { SuggestionList } from '@/app/_components/ui/suggestion-list';
import { useTRPC } from '@/app/_lib/trpc';
import type { NodeRow } from '@/common/fleet/node';
import { REPORT_INTERVAL_MS } from '@/common/fleet/node';
import { HealthLabel } from './ui/node-health';

interface NodePickerProps {
  readonly node: NodeRow | undefined;
  readonly onPick: (node: NodeRow) => void;
  readonly placeholder?: string;
  /** In a filter row, the placeholder replaces the label. */
  readonly isInline?: boolean;
  /** Omits SNMP devices. */
  readonly agentsOnly?: boolean;
}

const OFFERED = 8;

/** Node selector with incremental server-side search. */
export function NodePicker(props: NodePickerProps) {
  const { node, onPick, placeholder = 'Select a node', isInline = false } = props;
  const id = useId();
  const [query, setQuery] = useState<string>();
  const [chosen, setChosen] = useState(0);
  const trpc = useTRPC();
  const cache = useQueryClient();
  const { data } = useQuery(
    trpc.nodes.list.queryOptions(
      { query: query?.slice(0, 128) ?? '', pageSize: OFFERED, agentsOnly: props.agentsOnly },
      {
        enabled: query !== undefined,
        placeholderData: keepPreviousData,
        gcTime: 0,
        staleTime: 0,
        refetchInterval: REPORT_INTERVAL_MS,
      },
    ),
  );
  const offers = query === undefined ? [] : (data?.rows ?? []);

  function pick(row: NodeRow | undefined): void {
    if (row !== undefined) onPick(row);
    setQuery(undefined);
  }

  /** Leaving the field selects the node whose whole name was typed, even if it is not offered yet. */
  async function pickTyped(): Promise<void> {
    const typed = query?.trim().slice(0, 128).toLowerCase() ?? '';
    setQuery(undefined);
    if (typed === '') return;
    const isTyped = ({ name }: NodeRow): boolean => name.toLowerCase() === typed;
    const search = trpc.nodes.list.queryOptions({ query: typed, agentsOnly: props.agentsOnly });
    const row =
      offers.find(isTyped) ??
      (await cache.fetchQuery(search).catch(() => undefined))?.rows.find(isTyped);
    if (row !== undefined) onPick(row);
  }

  const keys: Readonly<Record<string, () => void>> = {
    ArrowDown: () => setChosen(Math.min(offers.length - 1, chosen + 1)),
    ArrowUp: () => setChosen(Math.max(0, chosen - 1)),
    Enter: () => pick(offers[chosen]),
    Escape: () => setQuery(undefined),
  };

  return (
    <div className="relative flex flex-col gap-1.5">
      <label htmlFor={id} className={isInline ? 'sr-only' : 'font-medium'}>
        Node
      </label>
      <Input
        id={id}
        role="combobox"
        aria-expanded={offers.length > 0}
        aria-controls={`${id}-offers`}
        aria-autocomplete="list"
        aria-activedescendant={offers.length > 0 ? `${id}-offers-${chosen}` : undefined}
        autoComplete="off"
        spellCheck={false}
        placeholder={placeholder}
        value={query ?? node?.name ?? ''}
        onFocus={({ target }) => {
          setQuery('');
          target.select();
        }}
        onBlur={() => void pickTyped()}
        onChange={({ target }) => {
          setQuery(target.value);
          setChosen(0);
        }}
        onKeyDown={(event) => {
          const act = query === undefined ? undefined : keys[event.key];
          if (act === undefined) return;
          event.preventDefault();
          act();
        }}
      />
      <SuggestionList
        id={`${id}-offers`}
        label="Nodes"
        offers={offers.map((row) => ({
          key: row.id,
          label: row.name,
          note: <HealthLabel node={row} />,
        }))}
        chosen={chosen}
        onAccept={(index) => pick(offers[index])}
      />
    </div>
  );
}
