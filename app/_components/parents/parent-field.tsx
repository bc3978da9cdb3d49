'use client';
import { useQuery } from '@tanstack/react-query';
import { X } from 'lucide-react';
import { type ReactElement, useId, useState } from 'react';
import { Chip } from '@/app/_components/ui/chip';
import { FormError } from '@/app/_components/ui/form-error';
import { Input } from '@/app/_components/ui/input';
import { SuggestionList } from '@/app/_components/ui/suggestion-list';
import { useTRPC } from '@/app/_lib/trpc';
import type { Relative } from '@/common/fleet/parent';
import { splitRef } from '@/common/fleet/parent-ref';

interface ParentFieldProps {
  readonly parents: readonly string[];
  /** Not offered: the children that are being edited. */
  readonly excluded?: readonly string[];
  readonly onChange: (parents: readonly string[]) => void;
}

const OFFERED = 5;

/** Picks nodes and monitors as parents. */
export function ParentField({ parents, excluded = [], onChange }: ParentFieldProps): ReactElement {
  const id = useId();
  const [query, setQuery] = useState<string>();
  const [chosen, setChosen] = useState(0);
  const { data: all, error } = useQuery(
    useTRPC().parents.candidates.queryOptions(undefined, {
      enabled: query !== undefined || parents.length > 0,
      staleTime: 0,
    }),
  );
  const offers = query === undefined ? [] : offersFor(query, all ?? [], [...parents, ...excluded]);

  function pick(offer: Relative | undefined): void {
    if (offer !== undefined) onChange([...parents, offer.ref]);
    setQuery(undefined);
    setChosen(0);
  }

  const keys: Readonly<Record<string, () => void>> = {
    ArrowDown: () => setChosen(Math.min(offers.length - 1, chosen + 1)),
    ArrowUp: () => setChosen(Math.max(0, chosen - 1)),
    Enter: () => pick(offers[chosen]),
    Escape: () => setQuery(undefined),
  };

  return (
    <div className="flex min-h-60 flex-col gap-2 sm:col-span-2 max-md:min-h-80">
      <div className="relative flex flex-col gap-1.5">
        <label htmlFor={id} className="font-medium">
          Add a parent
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
          placeholder="Search nodes and monitors"
          value={query ?? ''}
          onClick={() => setQuery(query ?? '')}
          onBlur={() => setQuery(undefined)}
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
          label="Nodes and monitors"
          offers={offers.map(({ ref, name }) => ({
            key: ref,
            label: name,
            note: splitRef(ref).kind,
          }))}
          chosen={chosen}
          onAccept={(index) => pick(offers[index])}
        />
      </div>
      {error !== null && <FormError>{error.message}</FormError>}
      <div className="flex flex-wrap gap-1.5">
        {parents.map((ref) => (
          <Chip key={ref} pressed onPress={() => onChange(parents.filter((one) => one !== ref))}>
            <span className="max-w-56 truncate">
              {all?.find((one) => one.ref === ref)?.name ?? splitRef(ref).id}
            </span>
            <X aria-label=", remove" className="size-3.5" />
          </Chip>
        ))}
      </div>
      <p className="text-small text-ink-3">
        A parent is the router, switch or host in front. While all parents are down, a failure
        counts as unreachable and joins the parent’s alert.
      </p>
    </div>
  );
}

function offersFor(query: string, all: readonly Relative[], taken: readonly string[]): Relative[] {
  const [text, skipped] = [query.trim().toLowerCase(), new Set(taken)];
  return all
    .filter(({ ref, name }) => !skipped.has(ref) && name.toLowerCase().includes(text))
    .slice(0, OFFERED);
}
