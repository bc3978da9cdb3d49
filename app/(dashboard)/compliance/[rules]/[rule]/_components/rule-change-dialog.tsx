'use client';
import { useMutation } from '@tanstack/react-query';
import { type ReactElement, useEffect } from 'react';
import { PermissionNotice } from '@/app/_components/missing-permission';
import { RolloutNotice } from '@/app/_components/rollout-notice';
import { Dialog } from '@/app/_components/ui/dialog';
import { FormError } from '@/app/_components/ui/form-error';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { useTRPC } from '@/app/_lib/trpc';
import { RuleReview } from '@/app/(dashboard)/compliance/_components/rule-form/rule-review';
import type { RuleEdit } from '@/common/packs/rule-form';

export interface RuleChange {
  readonly edit: RuleEdit;
  readonly title: string;
  readonly note: string;
}

interface RuleChangeDialogProps extends RuleChange {
  readonly onDeployed: () => void;
  readonly onClose: () => void;
}

/** Reviews and deploys a change that needs no form. */
export function RuleChangeDialog(props: RuleChangeDialogProps): ReactElement {
  const { edit, title, note, onDeployed, onClose } = props;
  const { mutate, data, error } = useMutation(useTRPC().packs.draftRule.mutationOptions());
  useEffect(() => mutate({ edit }), [mutate, edit]);
  const faults = data && [...data.errors, ...Object.values(data.fieldErrors)].join(' ');
  return (
    <Dialog title={title} onClose={onClose} className="sm:max-w-3xl">
      <div className="flex flex-col gap-4 p-4">
        <PermissionNotice grant="enforce" action="Changing a rule" />
        <RolloutNotice />
        {data === undefined && error === null && <Skeleton className="h-32" />}
        <FormError>{error?.message ?? (faults || undefined)}</FormError>
        {data && !faults && (
          <RuleReview draft={data} reason={title} note={note} onDeployed={onDeployed} />
        )}
      </div>
    </Dialog>
  );
}
