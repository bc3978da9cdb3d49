import { useMutation } from '@tanstack/react-query';
import { useEffect } from 'react';
import { Button } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { useTRPC } from '@/app/_lib/trpc';
import type { PackDraft } from '@/common/packs/pack-revision';
import type { AddFile } from './deleted-rules-notice';
import { PreviewResult } from './preview-result';

interface PushPreviewProps {
  readonly draft: PackDraft;
  readonly disabled: boolean;
  /** Previews without a click, for a draft that no longer changes. */
  readonly isAutomatic?: boolean;
  /** Adds an offered file to the draft. */
  readonly onAdd?: AddFile | undefined;
}

/** Dry run of a push on each node. */
export function PushPreview({ draft, disabled, isAutomatic = false, onAdd }: PushPreviewProps) {
  const { packs } = useTRPC();
  const asking = useMutation(packs.preview.mutationOptions());
  const { mutate } = asking;
  const automatic = isAutomatic ? JSON.stringify(draft) : undefined;
  useEffect(() => {
    if (automatic !== undefined) mutate(JSON.parse(automatic));
  }, [automatic, mutate]);
  // The result is outdated if the draft changed after the request.
  const isOld = JSON.stringify(asking.variables) !== JSON.stringify(draft);
  return (
    <div className="flex flex-col items-start gap-3">
      <Button busy={asking.isPending} disabled={disabled} onClick={() => asking.mutate(draft)}>
        {isAutomatic ? 'Preview again' : 'Preview changes'}
      </Button>
      <FormError>{asking.error?.message}</FormError>
      {asking.data !== undefined && !isOld && <PreviewResult preview={asking.data} onAdd={onAdd} />}
    </div>
  );
}
