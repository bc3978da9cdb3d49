'use client';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Badge } from '@/app/_components/ui/badge';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { RuleNumbers } from '@/app/_components/ui/rule-status';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import { useRuleUpdates } from '@/app/_lib/use-rule-updates';
import { formatDuration } from '@/common/base/duration';
import type { RuleMember, RulePage } from '@/common/compliance/compliance-view';
import { RemediateDialog } from './remediate-dialog';
import { RuleActions, RuleModeCard } from './rule-controls';
import { RuleHistory } from './rule-history';
import { RuleMembers } from './rule-members';
import { WaiveDialog, type Waived } from './waive-dialog';
import { WaiverList } from './waiver-list';

const REFRESH_MS = 30_000;

interface RuleViewProps {
  readonly first: RulePage;
  readonly mayWaive: boolean;
  readonly mayEnforce: boolean;
}

/** A rule across the fleet: rationale, non-compliant nodes and actual values. */
export function RuleView({ first, mayWaive, mayEnforce }: RuleViewProps) {
  const trpc = useTRPC();
  const asked = { rules: first.rules, rule: first.rule };
  const { data, error, refetch } = useQuery(
    trpc.compliance.rule.queryOptions(asked, { initialData: first, refetchInterval: REFRESH_MS }),
  );
  useRuleUpdates(undefined, () => void refetch());
  useCopyCall({ title: 'This rule', path: 'compliance.rule', type: 'query', input: asked });
  const title = data.title ?? data.rule;
  const [waived, setWaived] = useState<Waived>();
  const [fixed, setFixed] = useState<RuleMember>();
  return (
    <>
      <PageHeader
        title={title}
        trail={[{ href: '/compliance', label: 'Compliance' }]}
        note={<RuleNumbers counts={data.counts} />}
        actions={
          mayWaive && (
            <>
              <RuleActions reference={asked} title={title} />
              <Button onClick={() => setWaived({ nodeId: '', nodeName: '' })}>Waive</Button>
            </>
          )
        }
      />
      {error !== null && (
        <ErrorCard title="Failed to load the rule">
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      <About page={data} />
      {mayWaive && <RuleModeCard reference={asked} title={title} />}
      <RuleMembers
        {...asked}
        type={data.type}
        members={data.members}
        fileMode={data.file.mode}
        onWaive={mayWaive ? setWaived : undefined}
        onFix={mayWaive ? setFixed : undefined}
      />
      <WaiverList waivers={data.waivers} mayEnd={mayWaive} onEnded={() => void refetch()} />
      <RuleHistory rules={data.rules} rule={data.rule} maySeeDiffs={mayWaive} />
      {fixed !== undefined && (
        <RemediateDialog
          {...asked}
          member={fixed}
          title={title}
          mayEnforce={mayEnforce}
          onClose={() => setFixed(undefined)}
        />
      )}
      {waived !== undefined && (
        <WaiveDialog
          {...asked}
          {...waived}
          title={title}
          onClose={() => setWaived(undefined)}
          onDone={() => {
            setWaived(undefined);
            void refetch();
          }}
        />
      )}
    </>
  );
}

function About({ page: { file, type, why } }: { readonly page: RulePage }) {
  return (
    <Card title="Description" note={file.summary}>
      {why !== '' && <p className="max-w-prose">{why}</p>}
      <p className="mt-2 flex flex-wrap items-center gap-x-3 gap-y-1 text-small text-ink-3">
        <Badge>{type}</Badge>
        <span>every {formatDuration(file.intervalMs)}</span>
        <span className="font-mono [overflow-wrap:anywhere]" title={file.path}>
          {file.id}
        </span>
      </p>
    </Card>
  );
}
