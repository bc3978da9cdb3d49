'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { SelectField } from '@/app/_components/ui/select-field';
import { useTRPC } from '@/app/_lib/trpc';

interface BuildFieldProps {
  readonly value: string;
  readonly error: string | undefined;
  readonly onChange: (version: string) => void;
}

/** Selects a published agent build. */
export function BuildField({ value, error, onChange }: BuildFieldProps): ReactElement {
  const { data } = useQuery(useTRPC().agentBuilds.list.queryOptions());
  const versions = (data ?? [])
    .filter((build) => !build.isNewerThanServer)
    .map((build) => build.version);
  const hint =
    data !== undefined && versions.length === 0
      ? 'No signed build is published. See "opsbro builds sign" and "opsbro server builds publish".'
      : 'Hosts accept only builds signed by a key that they trust.';
  return (
    <SelectField
      label="Version"
      options={[
        { value: '', label: 'Select…' },
        ...versions.map((one) => ({ value: one, label: one })),
      ]}
      value={value}
      onChange={onChange}
      hint={
        error !== undefined && versions.length > 0 ? (
          <span className="text-critical">{error}</span>
        ) : (
          hint
        )
      }
    />
  );
}
