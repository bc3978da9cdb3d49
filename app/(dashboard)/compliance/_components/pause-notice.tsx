'use client';
import { useMutation } from '@tanstack/react-query';
import Link from 'next/link';
import { Fragment, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { StatusIcon } from '@/app/_components/ui/status';
import { useTRPC } from '@/app/_lib/trpc';
import { formatCount } from '@/common/base/format';
import { confirmedText, type FleetSwitchView } from '@/common/compliance/fleet-pause';

interface PauseNoticeProps {
  readonly view: FleetSwitchView;
  readonly mayResume: boolean;
  readonly onResumed: () => Promise<unknown>;
}

/** Who paused the fleet and why, and which nodes have not confirmed. */
export function PauseNotice({ view, mayResume, onResumed }: PauseNoticeProps) {
  const { pause, nodes, confirmed } = view;
  if (pause === null && confirmed === nodes) return null;
  return (
    <section
      aria-label="Changes paused"
      className="flex items-start gap-3 rounded-lg bg-warning-tint p-4"
    >
      <StatusIcon kind="warning" className="mt-0.5" />
      <div className="flex min-w-0 flex-1 flex-col items-start gap-1 [overflow-wrap:anywhere]">
        <h2 className="font-medium text-warning">
          {pause === null
            ? 'Resumed, but some nodes may still be paused'
            : 'All changes are paused'}
        </h2>
        {pause !== null && (
          <p>
            By {pause.by}, <RelativeTime atMs={pause.atMs} />: {pause.reason}
          </p>
        )}
        <p role="status" className="font-medium">
          {confirmedText(view)}.
        </p>
        {confirmed < nodes && <Unconfirmed view={view} />}
        {pause !== null && mayResume && <ResumeButton onResumed={onResumed} />}
        {pause !== null && !mayResume && (
          <p className="text-small text-ink-2 print:hidden">
            Resuming requires the enforce permission. Ask an admin to grant it.
          </p>
        )}
      </div>
    </section>
  );
}

function Unconfirmed({ view: { nodes, confirmed, unconfirmed } }: Pick<PauseNoticeProps, 'view'>) {
  const more = nodes - confirmed - unconfirmed.length;
  return (
    <p className="text-ink-2">
      Not confirmed:{' '}
      {unconfirmed.map(({ id, name }, at) => (
        <Fragment key={id}>
          {at > 0 && ', '}
          <Link href={`/nodes/${id}`} prefetch={false} className="underline">
            {name}
          </Link>
        </Fragment>
      ))}
      {more > 0 && ` and ${formatCount(more)} more`}. A disconnected node can receive the update
      from peers in its zone, and confirms when it reconnects.
    </p>
  );
}

function ResumeButton({ onResumed }: Pick<PauseNoticeProps, 'onResumed'>) {
  const trpc = useTRPC();
  const [isOpen, setOpen] = useState(false);
  const resume = useMutation(trpc.compliance.resume.mutationOptions({ onSuccess: onResumed }));
  return (
    <>
      <Button className="mt-2 print:hidden" onClick={() => setOpen(true)}>
        Resume
      </Button>
      {isOpen && (
        <ConfirmDialog
          title="Resume changes"
          does="Resume the fleet"
          busy={resume.isPending}
          error={resume.error?.message}
          onConfirm={() => resume.mutate()}
          onClose={() => setOpen(false)}
        >
          <p>
            Rules will remediate any drift and generators will write their files. Nodes paused
            locally stay paused.
          </p>
        </ConfirmDialog>
      )}
    </>
  );
}
