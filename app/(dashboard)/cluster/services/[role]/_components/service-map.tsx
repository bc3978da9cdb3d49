'use client';
import { ChevronRight } from 'lucide-react';
import Link from 'next/link';
import type { ReactElement, ReactNode } from 'react';
import { Card } from '@/app/_components/ui/card';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { Status } from '@/app/_components/ui/status';
import { cx } from '@/app/_lib/cx';
import { useNow } from '@/app/_lib/now';
import { formatCount, formatPlural } from '@/common/base/format';
import { nodeStatus } from '@/common/fleet/node';
import type { RoleClient, RoleMember, RolePage } from '@/common/monitoring/role-view';
import { memberStatus } from '@/common/monitoring/service-status';
import { type ClientGroup, groupClients } from './client-groups';

const BOXES_MAX = 5;
const LINK = 'hover:underline [overflow-wrap:anywhere]';
const LINE = 'bg-line-strong max-md:h-4 max-md:w-px md:h-px md:w-5';
/** Each box has a horizontal line to a vertical one, which ends at the first and the last box. */
const BRANCH =
  'relative py-1 before:absolute before:inset-y-0 before:w-px before:bg-line-strong first:before:top-1/2 last:before:bottom-1/2 after:absolute after:top-1/2 after:-mt-[0.5px] after:h-px after:w-5 after:bg-line-strong max-md:before:hidden max-md:after:hidden';
const SIDES = {
  left: 'md:pr-5 before:right-0 after:right-0',
  right: 'md:pl-5 before:left-0 after:left-0',
} as const;

interface ServiceMapProps {
  readonly service: RolePage;
  readonly memberCount: number;
}

/** Draws what depends on a service, and the members behind it. */
export function ServiceMap({ service, memberCount }: ServiceMapProps): ReactElement {
  const { name, clients, clientCount, neededBy } = service;
  const members = service.members.slice(0, memberCount > BOXES_MAX ? BOXES_MAX - 1 : BOXES_MAX);
  const omitted =
    clientCount > clients.length ? `; showing the latest ${formatCount(clients.length)}` : '';
  return (
    <Card
      title="Clients"
      note={clientCount > 0 && `${formatPlural(clientCount, 'node')} in the last week${omitted}`}
    >
      <div className="flex max-w-5xl max-md:flex-col md:items-center">
        <ul aria-label={`What depends on ${name}`} className="min-w-0 md:flex-3">
          {groupClients(clients, BOXES_MAX).map((group) => (
            <Box key={group.services?.join(' ') ?? '*'} side="left">
              <Clients group={group} />
            </Box>
          ))}
          {neededBy.length > 0 && (
            <Box side="left" isDashed>
              <span className="text-ink-2">Needed by</span> <ServiceLinks names={neededBy} />
            </Box>
          )}
          {clientCount === 0 && (
            <Box side="left" isDashed>
              <span className="text-ink-3">
                No connection from a node was seen in the last week. Connections are sampled every
                two minutes.
              </span>
            </Box>
          )}
        </ul>
        <div aria-hidden className="flex shrink-0 items-center max-md:flex-col">
          <span className={LINE} />
          <ChevronRight className="size-4 text-ink-3 max-md:-mt-2.5 max-md:rotate-90 md:-ml-2.5" />
          <span className="max-w-48 truncate rounded-full bg-accent-tint px-3 py-1 font-mono">
            {name}
          </span>
          <span className={LINE} />
        </div>
        <ul aria-label={`Members of ${name}`} className="min-w-0 md:flex-2">
          {members.map((member) => (
            <Box key={`${member.nodeId} ${member.role}`} side="right">
              <Member member={member} />
            </Box>
          ))}
          {memberCount > members.length && (
            <Box side="right">
              <span className="text-ink-3">
                {formatPlural(memberCount - members.length, 'more member')}
              </span>
            </Box>
          )}
        </ul>
      </div>
    </Card>
  );
}

interface BoxProps {
  readonly side: keyof typeof SIDES;
  /** For anything but an observed node. */
  readonly isDashed?: boolean;
  readonly children: ReactNode;
}

function Box({ side, isDashed = false, children }: BoxProps): ReactElement {
  return (
    <li className={cx(BRANCH, SIDES[side])}>
      <div
        className={cx(
          'rounded-md border border-line-strong px-3 py-1.5',
          isDashed && 'border-dashed',
        )}
      >
        {children}
      </div>
    </li>
  );
}

function Clients({ group }: { readonly group: ClientGroup }): ReactElement {
  const { services, clients, lastUsedMs } = group;
  const [first] = clients;
  const isOne = first !== undefined && clients.length === 1;
  return (
    <>
      {isOne ? (
        <NodeLink node={first} />
      ) : (
        <Disclosure summary={formatPlural(clients.length, services ? 'node' : 'other node')}>
          <ul className="mb-1 max-h-60 overflow-y-auto">
            {clients.map((client) => (
              <li
                key={client.nodeId}
                className="flex flex-wrap items-baseline gap-x-3 py-0.5 pr-2 pl-6"
              >
                <NodeLink node={client} />
                {services === null && <ServiceLinks names={client.services} />}
                <RelativeTime
                  atMs={client.lastUsedMs}
                  className="ml-auto shrink-0 text-small text-ink-3"
                />
              </li>
            ))}
          </ul>
        </Disclosure>
      )}
      <p className="text-small text-ink-3">
        {services !== null && services.length > 0 && (
          <>
            {isOne ? 'Runs' : 'They run'} <ServiceLinks names={services} />.{' '}
          </>
        )}
        Last use <RelativeTime atMs={lastUsedMs} />.
      </p>
    </>
  );
}

function Member({ member }: { readonly member: RoleMember }): ReactElement {
  const isLive = useNow((nowMs) => nodeStatus(member, nowMs) === 'live');
  return (
    <span className="flex items-center justify-between gap-3">
      <NodeLink node={member} />
      <Status {...memberStatus(member, isLive)} />
    </span>
  );
}

function NodeLink({ node }: { readonly node: Pick<RoleClient, 'nodeId' | 'name'> }): ReactElement {
  return (
    <Link href={`/nodes/${node.nodeId}`} prefetch={false} className={cx('font-medium', LINK)}>
      {node.name}
    </Link>
  );
}

function ServiceLinks({ names }: { readonly names: readonly string[] }): ReactElement {
  return (
    <span className="text-small">
      {names.map((name, at) => (
        <span key={name}>
          {at > 0 && ', '}
          <Link
            href={`/cluster/services/${encodeURIComponent(name)}`}
            prefetch={false}
            className="font-mono text-accent underline [overflow-wrap:anywhere]"
          >
            {name}
          </Link>
        </span>
      ))}
    </span>
  );
}
