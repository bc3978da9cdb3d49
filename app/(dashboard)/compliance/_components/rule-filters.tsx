'use client';
import { parseAsString, parseAsStringLiteral, useQueryStates } from 'nuqs';
import type { ReactElement } from 'react';
import { FilterBar } from '@/app/_components/ui/filter-bar';
import { QueryField } from '@/app/_components/ui/query-field';
import { SelectField } from '@/app/_components/ui/select-field';
import type { RuleFilter } from './filter-rules';
import { GroupSelect } from './group-select';

const RESULTS = [
  { value: 'all', label: 'Any' },
  { value: 'failing', label: 'Failing or error' },
  { value: 'unknown', label: 'Unknown' },
  { value: 'no-report', label: 'No report' },
  { value: 'waived', label: 'Waived' },
  { value: 'compliant', label: 'Compliant everywhere' },
] as const;

const MODES = [
  { value: 'all', label: 'Any' },
  { value: 'audit', label: 'Audit' },
  { value: 'enforce', label: 'Enforce' },
] as const;

const PARAMS = {
  q: parseAsString.withDefault(''),
  result: parseAsStringLiteral(RESULTS.map(({ value }) => value)).withDefault('all'),
  mode: parseAsStringLiteral(MODES.map(({ value }) => value)).withDefault('all'),
  group: parseAsString.withDefault(''),
};

export function useRuleFilter(): RuleFilter & { readonly group: string } {
  return useQueryStates(PARAMS)[0];
}

export function RuleFilters(): ReactElement {
  const [{ q, result, mode, group }, set] = useQueryStates(PARAMS);
  return (
    <FilterBar
      isActive={result !== 'all' || mode !== 'all' || group !== ''}
      query={
        <QueryField
          label="Filter the rules"
          placeholder="Rule or pack"
          value={q}
          onChange={(next) => void set({ q: next })}
        />
      }
    >
      <SelectField
        isInline
        label="Result"
        options={RESULTS}
        value={result}
        onChange={(next) => void set({ result: next })}
      />
      <SelectField
        isInline
        label="Mode"
        options={MODES}
        value={mode}
        onChange={(next) => void set({ mode: next })}
      />
      <GroupSelect isInline value={group} onChange={(next) => void set({ group: next })} />
    </FilterBar>
  );
}
