'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { type KeyboardEvent, useDeferredValue, useId, useState } from 'react';
import { Input } from '@/app/_components/ui/input';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { StatusIcon } from '@/app/_components/ui/status';
import { SuggestionList, stepped } from '@/app/_components/ui/suggestion-list';
import { useTRPC } from '@/app/_lib/trpc';
import type { IncidentRow } from '@/common/alerting/incident';
import { SEVERITY_STATUS } from './severity-status';

/** Limit for each of open and resolved alerts. */
const OFFERED = 10;

interface PastAlertFieldProps {
  readonly label: string;
  /** Undefined if none is selected. */
  readonly value: IncidentRow | undefined;
  /** Label for the empty selection. */
  readonly none: string;
  readonly onChange: (value: IncidentRow | undefined) => void;
}

/** Selects a recent alert, with incremental search by title, node, check or output. */
export function PastAlertField({ label, value, none, onChange }: PastAlertFieldProps) {
  const id = useId();
  /** Undefined unless the user is searching. */
  const [typed, setTyped] = useState<string>();
  const [chosen, setChosen] = useState<number>();
  const alerts = usePastAlerts(typed);
  const offers = typed === undefined ? [] : [undefined, ...alerts];

  function take(index: number | undefined): void {
    if (index !== undefined && index < offers.length) onChange(offers[index]);
    setTyped(undefined);
    setChosen(undefined);
  }

  function press(event: KeyboardEvent): void {
    const steps: Readonly<Record<string, 1 | -1>> = { ArrowDown: 1, ArrowUp: -1 };
    const step = steps[event.key];
    if (step !== undefined) {
      setTyped(typed ?? '');
      setChosen(stepped(chosen, offers.length, step));
    } else if (event.key === 'Enter') take(chosen);
    else if (event.key === 'Escape' && typed !== undefined) take(undefined);
    else return;
    event.preventDefault();
  }

  return (
    <div className="relative flex min-w-0 flex-col gap-1.5">
      <label htmlFor={id} className="font-medium">
        {label}
      </label>
      <Input
        id={id}
        role="combobox"
        aria-expanded={offers.length > 0}
        aria-controls={`${id}-offers`}
        aria-autocomplete="list"
        aria-activedescendant={chosen === undefined ? undefined : `${id}-offers-${chosen}`}
        autoComplete="off"
        spellCheck={false}
        placeholder={typed === undefined ? none : 'Search by title, node or check'}
        value={typed ?? value?.title ?? ''}
        onClick={() => setTyped(typed ?? '')}
        onBlur={() => take(undefined)}
        onChange={({ target }) => {
          setTyped(target.value);
          setChosen(undefined);
        }}
        onKeyDown={press}
      />
      <SuggestionList
        id={`${id}-offers`}
        label="Recent alerts"
        offers={offers.map((alert) => ({
          key: alert?.id ?? '',
          label: alert?.title ?? none,
          note: alert && <When alert={alert} />,
        }))}
        chosen={chosen}
        onAccept={take}
      />
    </div>
  );
}

function When({ alert: { worst, openedMs } }: { readonly alert: IncidentRow }) {
  const { kind, word } = SEVERITY_STATUS[worst];
  return (
    <span className="flex items-center gap-1.5 whitespace-nowrap">
      <StatusIcon kind={kind} label={word} />
      <RelativeTime atMs={openedMs} short />
    </span>
  );
}

/** Newest first. @param query undefined disables the search */
function usePastAlerts(query: string | undefined): readonly IncidentRow[] {
  const trpc = useTRPC();
  const input = { query: useDeferredValue(query ?? '').slice(0, 128), limit: OFFERED };
  const asked = { enabled: query !== undefined, placeholderData: keepPreviousData };
  const open = useQuery(trpc.alerts.list.queryOptions(input, asked));
  const over = useQuery(trpc.alerts.history.queryOptions(input, asked));
  return [...(open.data?.rows ?? []), ...(over.data?.rows ?? [])].sort(
    (one, other) => other.openedMs - one.openedMs,
  );
}
