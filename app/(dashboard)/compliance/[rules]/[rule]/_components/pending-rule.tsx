'use client';
import { useQuery } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { type ReactElement, useEffect } from 'react';
import { ButtonLink } from '@/app/_components/ui/button';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { PageHeader } from '@/app/_components/ui/page-header';
import { useTRPC } from '@/app/_lib/trpc';
import { useRuleUpdates } from '@/app/_lib/use-rule-updates';
import type { RuleReference } from '@/common/packs/rule-form';
import { RuleActions } from './rule-controls';

/** A deployed rule that no node has reported yet. */
export function PendingRule({ reference }: { readonly reference: RuleReference }): ReactElement {
  const router = useRouter();
  const { data, refetch } = useQuery(
    useTRPC().compliance.overview.queryOptions(undefined, { refetchInterval: 5_000 }),
  );
  useRuleUpdates(undefined, () => void refetch());
  const isReported = data?.rows.some(
    ({ rules, rule }) => rules === reference.rules && rule === reference.rule,
  );
  useEffect(() => {
    if (isReported) router.refresh();
  }, [isReported, router]);
  return (
    <>
      <PageHeader
        title={reference.rule}
        trail={[{ href: '/compliance', label: 'Compliance' }]}
        actions={<RuleActions reference={reference} title={reference.rule} />}
      />
      <EmptyState
        title="Waiting for the first result"
        action={<ButtonLink href="/deployments">Deployments</ButtonLink>}
      >
        The rule is saved. This page updates when a node reports it.
      </EmptyState>
    </>
  );
}
