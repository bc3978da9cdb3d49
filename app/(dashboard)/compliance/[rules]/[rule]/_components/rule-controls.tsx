'use client';
import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { useRouter } from 'next/navigation';
import { type ReactElement, useState } from 'react';
import { Button, ButtonLink } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { useTRPC } from '@/app/_lib/trpc';
import { parseGeneratorId } from '@/common/compliance/generator-id';
import type { RuleReference, RuleSource } from '@/common/packs/rule-form';
import { editorPath } from './editor-path';
import { type RuleChange, RuleChangeDialog } from './rule-change-dialog';
import { RuleModes } from './rule-modes';

interface RuleControlsProps {
  readonly reference: RuleReference;
  readonly title: string;
}

function useRuleSource(reference: RuleReference): {
  data?: RuleSource | null | undefined;
  error: { message: string } | null;
} {
  const enabled = parseGeneratorId(reference.rules) === undefined;
  return useQuery(useTRPC().packs.ruleSource.queryOptions(reference, { enabled, retry: false }));
}

/** Edit and Delete, for a rule that the server deploys. */
export function RuleActions({ reference, title }: RuleControlsProps): ReactElement | null {
  const { data: source } = useRuleSource(reference);
  const router = useRouter();
  const [change, setChange] = useState<RuleChange>();
  if (!source) return null;
  const { rules, rule } = reference;
  const form = `/compliance/${encodeURIComponent(rules)}/${encodeURIComponent(rule)}/edit`;
  const remove = (): void =>
    setChange({
      edit: { does: 'delete', ...reference },
      title: `Delete rule “${title}”`,
      note: 'Deleting a rule does not undo its changes. To undo them, add the removal rule if the preview offers one.',
    });
  return (
    <>
      {!source.isBuiltIn && (
        <Button variant="quiet" onClick={remove}>
          Delete
        </Button>
      )}
      <ButtonLink href={source.values ? form : editorPath(source)}>Edit</ButtonLink>
      {change && (
        <RuleChangeDialog
          {...change}
          onDeployed={() => router.push('/compliance')}
          onClose={() => setChange(undefined)}
        />
      )}
    </>
  );
}

export function RuleModeCard({ reference, title }: RuleControlsProps): ReactElement | null {
  const { data: source, error } = useRuleSource(reference);
  const [change, setChange] = useState<RuleChange>();
  const [deployedCount, setDeployedCount] = useState(0);
  if (source === null || error !== null) {
    return (
      <Card title="Mode">
        {error?.message ?? 'This rule is defined on its hosts, so edit it and set its mode there.'}
      </Card>
    );
  }
  if (source === undefined) return null;
  return (
    <>
      <RuleModes key={deployedCount} {...{ reference, title, source }} onChange={setChange} />
      {deployedCount > 0 && (
        <p role="status" className="text-ink-2">
          Saved. Each node below shows its mode once it has the change. Follow the rollout in{' '}
          <Link href="/deployments" className="text-accent underline">
            Deployments
          </Link>
          .
        </p>
      )}
      {change && (
        <RuleChangeDialog
          {...change}
          onDeployed={() => {
            setChange(undefined);
            setDeployedCount(deployedCount + 1);
          }}
          onClose={() => setChange(undefined)}
        />
      )}
    </>
  );
}
