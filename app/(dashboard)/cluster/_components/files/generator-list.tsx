'use client';
import { useQuery } from '@tanstack/react-query';
import { FileCog } from 'lucide-react';
import type { ReactElement } from 'react';
import { ButtonLink } from '@/app/_components/ui/button';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { useRuleUpdates } from '@/app/_lib/use-rule-updates';
import type { GeneratorRow } from '@/common/compliance/generator-view';
import { GeneratorCard } from './generator-card';

const REFRESH_MS = 30_000;

/** All generators, least compliant first. */
export function GeneratorList({
  first,
}: {
  readonly first: readonly GeneratorRow[];
}): ReactElement {
  const { data, error, refetch } = useQuery(
    useTRPC().compliance.generators.queryOptions(undefined, {
      initialData: [...first],
      refetchInterval: usePausedAtMs() === null && REFRESH_MS,
    }),
  );
  useRuleUpdates(undefined, () => void refetch());
  useCopyCall({
    title: 'Generated files',
    path: 'compliance.generators',
    type: 'query',
    onNode: 'opsbro generators state',
  });
  return (
    <>
      {error !== null && (
        <ErrorCard title="Failed to load the generated files">
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      {data.length === 0 && <NoGenerator />}
      {data.map((generator) => (
        <GeneratorCard key={generator.rules} generator={generator} />
      ))}
    </>
  );
}

function NoGenerator(): ReactElement {
  const mayDeploy = useMayEdit();
  return (
    <div className="rounded-lg border border-line bg-surface">
      <EmptyState
        icon={FileCog}
        title="No generated files yet"
        action={
          mayDeploy && <ButtonLink href="/packs/editor?new=generator">New generator</ButtonLink>
        }
      >
        A generator keeps a file such as a load balancer’s backend list equal to the live members of
        a group. Add one to a pack as <code>generators/NAME.yaml</code>, with its template in{' '}
        <code>generators/templates</code>.
      </EmptyState>
    </div>
  );
}
