import Link from 'next/link';
import type { ReactElement } from 'react';
import type { IncidentMember } from '@/common/alerting/incident';
import { CheckName } from './check-name';

/** Links to a problem's check and node: `linux.disks on db-1`. */
export function ProblemSubject({ member }: { readonly member: IncidentMember }): ReactElement {
  const { nodeId, nodeName, check, isNodeRemoved } = member;
  return (
    <>
      {check !== null && <CheckName member={member} check={check} />}
      {check !== null && nodeName !== '' && ' on '}
      {nodeId === null || isNodeRemoved ? (
        nodeName
      ) : (
        <Link href={`/nodes/${nodeId}`} prefetch={false} className="touch-target hover:underline">
          {nodeName}
        </Link>
      )}
    </>
  );
}
