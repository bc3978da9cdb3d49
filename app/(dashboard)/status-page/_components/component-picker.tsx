'use client';

import { useQuery } from '@tanstack/react-query';
import { ArrowUp, Plus, X } from 'lucide-react';
import { useState } from 'react';
import { IconButton } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { Input } from '@/app/_components/ui/input';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import {
  COMPONENTS_MAX,
  componentKey,
  LABEL_LENGTH_MAX,
  type StatusComponent,
} from '@/common/monitoring/status-page';

interface ComponentPickerProps {
  readonly chosen: readonly StatusComponent[];
  readonly onChange: (chosen: StatusComponent[]) => void;
}

const MATCHES_SHOWN = 6;

/** Chooses, names and orders the services on the status page. */
export function ComponentPicker({ chosen, onChange }: ComponentPickerProps) {
  const { data: candidates, error } = useQuery(
    useTRPC().statusPage.candidates.queryOptions(undefined, { staleTime: 0 }),
  );
  const names = new Map(candidates?.map((one) => [componentKey(one), one.label]));
  return (
    <fieldset className="flex min-w-0 flex-col gap-3">
      <legend className="mb-2 font-medium">Services and their public names</legend>
      {chosen.map((component, index) => {
        const key = componentKey(component);
        const name = names.get(key) ?? component.id;
        const others = chosen.toSpliced(index, 1);
        return (
          <div key={key} className="flex items-start gap-1">
            <div className="min-w-0 flex-1">
              <Input
                aria-label={`Public name of ${name}`}
                required
                maxLength={LABEL_LENGTH_MAX}
                value={component.label}
                onChange={({ target }) =>
                  onChange(chosen.with(index, { ...component, label: target.value }))
                }
              />
              <p className="truncate text-small text-ink-3">
                {key}
                {candidates !== undefined && !names.has(key) && ' (not found)'}
              </p>
            </div>
            <IconButton
              icon={ArrowUp}
              label={`Move ${name} up`}
              disabled={index === 0}
              className="disabled:opacity-30"
              onClick={() => onChange(others.toSpliced(index - 1, 0, component))}
            />
            <IconButton icon={X} label={`Remove ${name}`} onClick={() => onChange(others)} />
          </div>
        );
      })}
      <FormError>{error?.message}</FormError>
      {chosen.length >= COMPONENTS_MAX ? (
        <p className="text-ink-2">Limit of {COMPONENTS_MAX} services reached.</p>
      ) : (
        candidates && (
          <CandidateSearch candidates={candidates} chosen={chosen} onChange={onChange} />
        )
      )}
    </fieldset>
  );
}

function CandidateSearch({
  candidates,
  chosen,
  onChange,
}: ComponentPickerProps & { readonly candidates: readonly StatusComponent[] }) {
  const [search, setSearch] = useState('');
  const words = search.toLowerCase().split(/\s+/);
  const used = new Set(chosen.map(componentKey));
  const matches = candidates
    .filter((one) => !used.has(componentKey(one)))
    .filter((one) =>
      words.every((word) => `${componentKey(one)} ${one.label}`.toLowerCase().includes(word)),
    )
    // A name that is part of many others must stay reachable.
    .sort((a, b) => (search === '' ? 0 : a.id.length - b.id.length));
  return (
    <div className="flex flex-col gap-1">
      <TextField
        label="Add a monitor or service"
        name="search"
        type="search"
        placeholder="Search by name"
        autoComplete="off"
        value={search}
        onChange={({ target }) => setSearch(target.value)}
        onKeyDown={(event) => {
          if (event.key !== 'Enter') return;
          event.preventDefault();
          onChange([...chosen, ...matches.slice(0, 1)]);
        }}
      />
      {matches.slice(0, MATCHES_SHOWN).map((one) => (
        <button
          key={componentKey(one)}
          type="button"
          className="flex min-h-8 items-center gap-2 rounded-md px-2 text-left hover:bg-hover max-md:min-h-11"
          onClick={() => onChange([...chosen, one])}
        >
          <Plus aria-hidden className="size-4 shrink-0 text-ink-3" />
          <span className="sr-only">Add</span>
          <span className="truncate">{one.label}</span>
          <span className="ml-auto truncate text-small text-ink-3">
            {one.kind === 'role' ? 'service' : one.kind} {one.id.replace(/\.service$/, '')}
          </span>
        </button>
      ))}
      <p role="status" className="text-small text-ink-3">
        {matches.length === 0 && 'No other monitor or service found.'}
        {matches.length > MATCHES_SHOWN &&
          `${matches.length - MATCHES_SHOWN} more. Type to narrow the list.`}
      </p>
    </div>
  );
}
