import { useMutation } from '@tanstack/react-query';
import { useEffect } from 'react';
import { WarningList } from '@/app/_components/ui/warning-list';
import { useTRPC } from '@/app/_lib/trpc';
import type { PackDraft } from '@/common/packs/pack-revision';

/** Debounce delay. */
const PAUSE_MS = 600;

/** Validates a draft while typing, as a node would. */
export function DraftErrors({ draft }: { readonly draft: PackDraft }) {
  const { packs } = useTRPC();
  const { mutate, data, variables, error } = useMutation(packs.check.mutationOptions());
  const wanted = JSON.stringify(draft);
  useEffect(() => {
    const timer = setTimeout(() => mutate(JSON.parse(wanted)), PAUSE_MS);
    return () => clearTimeout(timer);
  }, [wanted, mutate]);
  const isOld = JSON.stringify(variables) !== wanted;
  const faults = error === null ? (data?.faults ?? []) : [error.message];
  return (
    <div role="status" className="min-h-5 text-small [overflow-wrap:anywhere]">
      {isOld || (data === undefined && error === null) ? (
        <p className="text-ink-3">Validating…</p>
      ) : (
        faults.map((fault) => (
          <p key={fault} className="text-critical">
            {fault}
          </p>
        ))
      )}
      {!isOld && <WarningList warnings={data?.warnings ?? []} />}
      {!isOld && data !== undefined && faults.length === 0 && (
        <p className="text-ink-3">
          {data.by === null
            ? 'Validated by the server. No node is responding.'
            : `Validated by ${data.by}.`}
        </p>
      )}
    </div>
  );
}
