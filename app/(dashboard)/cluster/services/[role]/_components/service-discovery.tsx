import Link from 'next/link';
import type { ReactElement } from 'react';
import { Card } from '@/app/_components/ui/card';
import { CodeLine } from '@/app/_components/ui/code-line';
import { Disclosure } from '@/app/_components/ui/disclosure';
import type { RolePage } from '@/common/monitoring/role-view';

const LINK = 'text-accent underline [overflow-wrap:anywhere]';

/** How clients find a service. */
export function ServiceDiscovery({ service }: { readonly service: RolePage }): ReactElement {
  const { name, dnsName, generators } = service;
  return (
    <Card title="Discovery">
      <dl className="grid gap-x-6 gap-y-4 lg:grid-cols-2">
        <div className="flex min-w-0 flex-col gap-1.5">
          <dt className="font-medium">DNS name</dt>
          <dd className="flex flex-col gap-1.5 text-small text-ink-3">
            {dnsName === null ? (
              'The name is too long for DNS.'
            ) : (
              <CodeLine wrapped text={dnsName} copyLabel="Copy the DNS name" />
            )}
            <span>
              A, AAAA and SRV records, from each agent in a{' '}
              <Link href="/cluster" className={LINK}>
                zone with gossip and DNS
              </Link>
              .
            </span>
          </dd>
        </div>
        <div className="flex min-w-0 flex-col gap-1.5">
          <dt className="font-medium">Generated files</dt>
          <dd className="flex flex-col gap-1.5 text-small text-ink-3">
            {generators.length === 0 && 'No template lists its members yet.'}
            {generators.map(({ rules, rule }) => (
              <Link
                key={rules}
                href={`/compliance/${encodeURIComponent(rules)}/${encodeURIComponent(rule)}`}
                prefetch={false}
                className={`self-start font-mono ${LINK}`}
              >
                {rules}
              </Link>
            ))}
            <Disclosure summary="List its members in a template">
              <CodeLine
                wrapped
                text={`{% for member in service_members('${name}', min=1) %}`}
                copyLabel="Copy the template line"
              />
            </Disclosure>
          </dd>
        </div>
      </dl>
    </Card>
  );
}
