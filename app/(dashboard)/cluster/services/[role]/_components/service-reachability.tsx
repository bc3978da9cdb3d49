'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { Status, type StatusKind } from '@/app/_components/ui/status';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import type { MemberReachability } from '@/common/monitoring/reachability';

const REFRESH_MS = 10_000;

const STATES: Readonly<
  Record<MemberReachability['probes'][number]['state'], readonly [StatusKind, string]>
> = {
  ok: ['ok', 'As usual'],
  learning: ['pending', 'Learning'],
  failing: ['warning', 'Changed'],
  unknown: ['unknown', 'Unknown'],
};

interface ServiceReachabilityProps {
  readonly service: string;
  /** The members on this page. */
  readonly nodeIds: readonly string[];
  readonly onForgotten: () => void;
}

/** How each member responds to the nodes that probe it. */
export function ServiceReachability({
  service,
  nodeIds,
  onForgotten,
}: ServiceReachabilityProps): ReactElement {
  const { data, error, refetch } = useQuery(
    useTRPC().monitors.reachability.queryOptions({ service }, { refetchInterval: REFRESH_MS }),
  );
  const members = data?.filter(({ nodeId }) => nodeIds.includes(nodeId));
  return (
    <Card flush title="Reachability">
      {error !== null && <p className="px-4 py-3 text-warning">Failed to load: {error.message}</p>}
      {members?.length === 0 && (
        <p className="px-4 py-3 text-ink-2">
          No node probes this service. A member is probed while it serves, if its definition
          declares a safe request with <code>probe</code>.
        </p>
      )}
      <ul className="divide-y divide-line">
        {members?.map((member) => (
          <li key={member.nodeId} className="flex flex-col gap-2 px-4 py-3">
            <h3 className="font-medium [overflow-wrap:anywhere]">{member.nodeName}</h3>
            <Problem
              service={service}
              member={member}
              onForgotten={() => {
                void refetch();
                onForgotten();
              }}
            />
            {member.probes.length === 0 && (
              <p className="text-ink-2">
                No probe yet. One starts within a minute if the member serves on a port that its
                pack names.
              </p>
            )}
            <ul aria-label={`Probes of ${member.nodeName}`} className="flex flex-col gap-1">
              {member.probes.map(({ from, target, state, output }) => (
                <li key={`${from} ${target}`} className="flex flex-wrap items-baseline gap-x-3">
                  <span className="w-24 shrink-0">
                    <Status kind={STATES[state][0]} word={STATES[state][1]} />
                  </span>
                  <span className="min-w-0 text-ink-2 [overflow-wrap:anywhere]">
                    {from} → <span className="font-mono">{target}</span>: {output}
                  </span>
                </li>
              ))}
            </ul>
          </li>
        ))}
      </ul>
    </Card>
  );
}

interface ProblemProps {
  readonly service: string;
  readonly member: MemberReachability;
  readonly onForgotten: () => void;
}

function Problem({ service, member, onForgotten }: ProblemProps): ReactElement | null {
  const { nodeId, nodeName, problem } = member;
  const mayEdit = useMayEdit();
  const [isOpen, setIsOpen] = useState(false);
  const forget = useMutation(
    useTRPC().monitors.forgetReachability.mutationOptions({
      onSuccess: () => {
        setIsOpen(false);
        onForgotten();
      },
    }),
  );
  if (problem === null) return null;
  return (
    <div className="flex flex-wrap items-start gap-x-3 gap-y-2">
      <Status
        kind={problem.severity}
        word={problem.severity === 'critical' ? 'Critical' : 'Warning'}
      />
      <p className="min-w-0 flex-1 basis-64 [overflow-wrap:anywhere]">{problem.text}</p>
      {mayEdit && (
        <Button aria-label={`Forget ${service} on ${nodeName}`} onClick={() => setIsOpen(true)}>
          Forget
        </Button>
      )}
      {isOpen && (
        <ConfirmDialog
          title={`Forget how ${service} responded on ${nodeName}`}
          does="Forget"
          busy={forget.isPending}
          error={forget.error?.message}
          onConfirm={() => forget.mutate({ service, nodeId })}
          onClose={() => setIsOpen(false)}
        >
          <p>The alert closes, and the probes learn how it responds now.</p>
        </ConfirmDialog>
      )}
    </div>
  );
}
