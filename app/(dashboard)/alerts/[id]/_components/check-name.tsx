import { ExternalLink } from 'lucide-react';
import Link from 'next/link';
import { cx } from '@/app/_lib/cx';
import type { IncidentMember } from '@/common/alerting/incident';
import { pageOfCheck } from '@/common/alerting/problem-sources';

/** External alerts link to their source. */
export function CheckName({
  member,
  check,
}: {
  readonly member: IncidentMember;
  readonly check: string;
}) {
  const { kind, nodeId, link } = member;
  const className = 'touch-target rounded-sm font-medium hover:underline';
  if (member.monitor !== undefined) {
    const { name, title, target } = member.monitor;
    return (
      <>
        <Link
          href={`/monitors/${name}`}
          prefetch={false}
          className={cx(className, 'text-accent underline')}
        >
          {title}
        </Link>{' '}
        <span className="text-ink-2">{target}</span>
      </>
    );
  }
  if (link !== '') {
    return (
      <a href={link} rel="noreferrer noopener" target="_blank" className={className}>
        {check}
        <ExternalLink aria-label="elsewhere" className="ml-1 inline size-3 text-ink-3" />
      </a>
    );
  }
  if (kind === 'external') {
    const page = pageOfCheck(check);
    if (page === undefined) return <span className="font-medium">{check}</span>;
    return (
      <Link href={page} prefetch={false} className={cx(className, 'text-accent underline')}>
        {check}
      </Link>
    );
  }
  const node = nodeId === null || member.isNodeRemoved ? '' : `?node=${nodeId}`;
  return (
    <Link
      href={`/checks/${encodeURIComponent(check)}${node}`}
      prefetch={false}
      className={className}
    >
      {check}
    </Link>
  );
}
