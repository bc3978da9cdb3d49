'use client';
import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { SelectField } from '@/app/_components/ui/select-field';
import { useTRPC } from '@/app/_lib/trpc';

interface GroupSelectProps {
  /** Empty for all nodes. */
  readonly value: string;
  readonly onChange: (group: string) => void;
  readonly isInline?: boolean;
}

export function GroupSelect(props: GroupSelectProps): ReactElement {
  const { data } = useQuery(useTRPC().groups.list.queryOptions());
  const names = new Set(['', ...(data?.groups ?? []).map(({ name }) => name), props.value]);
  const options = [...names].map((value) => ({ value, label: value || 'All nodes' }));
  return <SelectField {...props} label="Group" options={options} />;
}
