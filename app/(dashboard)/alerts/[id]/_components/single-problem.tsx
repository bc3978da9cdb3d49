'use client';
import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import type { ReactElement } from 'react';
import { ForgetItemButton } from '@/app/_components/forget-item-button';
import { EditThresholds } from '@/app/_components/thresholds/edit-thresholds';
import { ButtonLink } from '@/app/_components/ui/button';
import { logsPath } from '@/app/_lib/logs-path';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import type { IncidentMember } from '@/common/alerting/incident';
import { forgettableService } from '@/common/monitoring/check-traits';
import { CheckName } from './check-name';
import { beyondTitle, type CheckMember, isCheck } from './prepare-incident';

interface SingleProblemProps {
  readonly member: IncidentMember;
  readonly title: string;
}

/** For an alert with one problem: what its title does not say, and where to act. */
export function SingleProblem({ member, title }: SingleProblemProps): ReactElement {
  const { nodeId, nodeName, check, text, isFlapping, severity } = member;
  return (
    <div className="flex flex-wrap items-center gap-x-4 gap-y-2 [overflow-wrap:anywhere]">
      <div className="min-w-0 flex-1 basis-64">
        <p className="whitespace-pre-line">{beyondTitle(text, title)}</p>
        <p className="text-ink-2 [&_a]:font-normal [&_a]:text-accent">
          {check !== null && <CheckName member={member} check={check} />}
          {check !== null && nodeName !== '' && ' on '}
          {nodeId === null || member.isNodeRemoved ? (
            nodeName
          ) : (
            <Link
              href={`/nodes/${nodeId}`}
              prefetch={false}
              className="touch-target hover:underline"
            >
              {nodeName}
            </Link>
          )}
          {isFlapping && ' · flapping'}
        </p>
      </div>
      {isCheck(member) && severity !== 'ok' && <CheckActions member={member} />}
    </div>
  );
}

export function CheckActions({ member }: { readonly member: CheckMember }): ReactElement | null {
  const { nodeId, check, item, severity } = member;
  const mayEdit = useMayEdit();
  const { data } = useQuery(
    useTRPC().checks.list.queryOptions({ nodeId, check }, { gcTime: 0, enabled: mayEdit }),
  );
  const row = data?.rows[0];
  if (row === undefined) return null;
  const learned = row.items?.find(({ name, canForget }) => name === item && canForget)?.name;
  const forgettable =
    learned ?? (severity === 'critical' ? forgettableService(row.traits) : undefined);
  return (
    <div className="flex flex-wrap gap-2">
      {row.deviceState === undefined && (
        <ButtonLink href={logsPath(nodeId, check, item, row.traits)} prefetch={false}>
          View logs
        </ButtonLink>
      )}
      {forgettable !== undefined && <ForgetItemButton nodeId={nodeId} item={forgettable} />}
      <EditThresholds check={check} nodeId={nodeId} {...(item !== undefined && { mount: item })} />
    </div>
  );
}
