import { SearchX } from 'lucide-react';
import type { ReactElement } from 'react';
import { ButtonLink } from '@/app/_components/ui/button';
import { EmptyState } from '@/app/_components/ui/empty-state';

export function NoChecks(): ReactElement {
  return (
    <EmptyState
      icon={SearchX}
      title="No matching checks"
      action={<ButtonLink href="/checks">Clear filters</ButtonLink>}
    >
      The filter searches check names, node names and the output of problems. A new node’s checks
      appear within a minute.
    </EmptyState>
  );
}
