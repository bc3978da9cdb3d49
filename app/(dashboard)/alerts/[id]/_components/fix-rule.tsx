'use client';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { Button } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { useHasGrant } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import type { DriftedRule } from '@/common/alerting/incident';
import type { RuleMember } from '@/common/compliance/compliance-view';
import { RemediateDialog } from '../../../compliance/[rules]/[rule]/_components/remediate-dialog';

/** Opens a drifted rule's fix. The dialog stays open once the rule passes, to show the result. */
export function FixRule({ drift }: { readonly drift: DriftedRule }): ReactElement {
  const { nodeId, nodeName, rules, rule, title = rule, isFailing } = drift;
  const trpc = useTRPC();
  const queries = useQueryClient();
  const mayEnforce = useHasGrant('enforce');
  const preview = useMutation({
    async mutationFn(): Promise<RuleMember> {
      const options = trpc.compliance.rule.queryOptions({ rules, rule }, { staleTime: 0 });
      const { members } = await queries.fetchQuery(options);
      const member = members.find((one) => one.nodeId === nodeId);
      if (member !== undefined) return member;
      throw new Error(`The rule's page does not list ${nodeName}. Open the node's Compliance tab.`);
    },
  });
  return (
    <>
      {isFailing && (
        <Button
          variant="primary"
          className="mt-1.5"
          busy={preview.isPending}
          onClick={() => preview.mutate()}
        >
          Preview fix
        </Button>
      )}
      {preview.error && <FormError>{preview.error.message}</FormError>}
      {preview.data && (
        <RemediateDialog
          {...{ rules, rule, title, mayEnforce }}
          member={preview.data}
          onClose={preview.reset}
        />
      )}
    </>
  );
}
