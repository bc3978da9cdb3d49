'use client';
import { useRouter } from 'next/navigation';
import type { ReactElement } from 'react';
import { SelectField } from '@/app/_components/ui/select-field';
import { scopeLabel } from '@/common/packs/parameters/parameter-scope';

interface ScopeChoiceProps {
  readonly scope: string;
  readonly scopes: readonly string[];
  /** The page that shows the chosen scope. */
  readonly page: string;
}

/** Scope selector, stored in the URL. */
export function ScopeChoice({ scope, scopes, page }: ScopeChoiceProps): ReactElement {
  const router = useRouter();
  return (
    <SelectField
      isInline
      label="Scope"
      value={scope}
      onChange={(chosen) => router.push(`${page}?scope=${encodeURIComponent(chosen)}`)}
      options={scopes.map((value) => ({ value, label: scopeLabel(value) }))}
    />
  );
}
