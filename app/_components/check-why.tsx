'use client';
import { useQuery } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { useCheckUpdates } from '@/app/_lib/use-check-updates';
import type { CheckWhy } from '@/common/monitoring/check-view';
import { CheckActions, type CheckOnNode } from './check-actions';
import { CheckExplanationView } from './explain/check-explanation';
import { CheckItems } from './items/check-items';
import { SubmitResult } from './submit-result';
import { CheckStatus } from './ui/check-status';
import { Disclosure } from './ui/disclosure';
import { FormError } from './ui/form-error';
import { RelativeTime } from './ui/relative-time';
import { Skeleton } from './ui/skeleton';

/** From a live evaluation on the node, or a stored one. */
function useExplanation({ nodeId, check, item }: CheckOnNode): {
  why?: CheckWhy | undefined;
  error?: string | undefined;
} {
  const { data, error, refetch } = useQuery(
    useTRPC().checks.explain.queryOptions({ nodeId, check, item }, { gcTime: 0, retry: false }),
  );
  useCheckUpdates([nodeId], () => void refetch());
  return { why: data, error: error?.message };
}

/** A check's current result on a node, with its actions and items. */
export function CheckDiagnosis(subject: CheckOnNode): ReactElement {
  const { why, error } = useExplanation(subject);
  const { nodeId, check } = subject;
  const enabled = useMayEdit();
  const { data } = useQuery(useTRPC().checks.get.queryOptions({ nodeId, check }, { enabled }));
  const isPassive = enabled && data?.definitions[0]?.card.way === 'passive';
  if (why === undefined)
    return error ? <FormError>{error}</FormError> : <Skeleton className="h-20" />;
  if (why.isDevice) return <CheckItems {...subject} />;
  return (
    <div className="flex min-w-0 flex-col gap-3">
      <div className="flex flex-wrap items-center gap-x-3 gap-y-2">
        <p className="min-w-0 flex-1 basis-64 leading-6">
          <CheckStatus state={why.state} />{' '}
          <span className="ml-1 whitespace-pre-line [overflow-wrap:anywhere]">{why.output}</span>
          {!why.isLive && <span className="block text-small text-ink-3">{why.note}</span>}
        </p>
        <CheckActions {...subject} />
      </div>
      <CheckItems {...subject} />
      {isPassive && <SubmitResult nodeId={nodeId} check={check} />}
      <CheckEvaluation {...subject} />
    </div>
  );
}

/** The expressions behind a check's state, loaded when they are unfolded. */
export function CheckEvaluation(subject: CheckOnNode): ReactElement {
  const [wasOpened, setOpened] = useState(false);
  return (
    <Disclosure summary="How the check was evaluated" onToggle={() => setOpened(true)}>
      {wasOpened && <Trace {...subject} />}
    </Disclosure>
  );
}

function Trace(subject: CheckOnNode): ReactElement {
  const { why, error } = useExplanation(subject);
  if (why === undefined)
    return error ? <FormError>{error}</FormError> : <Skeleton className="h-20" />;
  if (why.parts.length === 0) {
    return (
      <p className="pb-2 text-ink-2">
        {why.isLive || why.isDevice
          ? 'This check has no expression to explain. Its result comes from a program or a device, or is submitted externally.'
          : 'No explanation was stored. Details will be available when the node reconnects.'}
      </p>
    );
  }
  return (
    <>
      <CheckExplanationView state={why.state} parts={why.parts} />
      <p className="py-2 text-small text-ink-3">
        {why.isLive ? 'Evaluated on the node ' : `${why.note} Stored when the problem started, `}
        <RelativeTime atMs={why.atMs} />.
      </p>
    </>
  );
}
