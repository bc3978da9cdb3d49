'use client';
import Link from 'next/link';
import { ParameterTable } from '@/app/_components/parameter-table';
import { Badge } from '@/app/_components/ui/badge';
import { Card } from '@/app/_components/ui/card';
import { CheckNumbers } from '@/app/_components/ui/check-numbers';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { filesText } from '@/app/_lib/files-text';
import { formatPlural } from '@/common/base/format';
import type { CheckGroupRow } from '@/common/monitoring/check-view';
import type { PackDetail, PackForm } from '@/common/packs/configuration-view';
import type { CatalogueLevel } from '@/common/packs/pack-revision';
import { PackLevels } from './pack-levels';

interface PackViewProps {
  readonly detail: PackDetail;
  readonly checks: readonly CheckGroupRow[];
  /** The server's overrides. */
  readonly levels: readonly CatalogueLevel[];
  readonly scopes: readonly string[];
  readonly mayChange: boolean;
  readonly isBuiltIn: boolean;
}

const UNFOLDED_PARAMETERS_MAX = 8;

/** A pack's description, errors, checks and effective parameters. */
export function PackView({ detail, checks, ...server }: PackViewProps) {
  const { name, forms, parameters, faults, nodesLookedAt } = detail;
  const summary = forms[0]?.card.summary ?? '';
  useCopyCall({
    title: 'Pack status by node',
    path: 'configuration.pack',
    type: 'query',
    input: { pack: name },
    onNode: `opsbro packs show ${name}`,
  });
  return (
    <>
      <PageHeader
        title={name}
        trail={[{ href: '/packs', label: 'Packs' }]}
        note={summary === '' ? 'Reported by nodes, but not active on any' : summary}
      />
      {name === 'http' && (
        <p className="rounded-lg border border-line bg-surface p-4">
          To watch a website or API, use{' '}
          <Link href="/monitors" prefetch={false} className="text-accent underline">
            Monitors
          </Link>
          , which record uptime and outages. This pack probes URLs from every node on which it is
          configured.
        </p>
      )}
      <PackErrorList faults={faults} />
      {forms.length > 0 && (
        <PackVariants forms={mergeVariants(forms)} isBuiltIn={server.isBuiltIn} />
      )}
      <PackLevels name={name} {...server} />
      <PackChecks name={name} checks={checks} />
      {parameters.length > 0 && (
        <Disclosure
          summary="Effective parameters"
          note={`reported by ${formatPlural(nodesLookedAt, 'node')}`}
          open={parameters.length <= UNFOLDED_PARAMETERS_MAX}
          className="rounded-lg border border-line bg-surface px-4 py-1.5"
        >
          <ParameterTable parameters={parameters} of={nodesLookedAt} />
        </Disclosure>
      )}
    </>
  );
}

function PackChecks({
  name,
  checks,
}: {
  readonly name: string;
  readonly checks: PackViewProps['checks'];
}) {
  return (
    <Card
      flush
      title="Checks"
      note={
        <Link
          href={`/checks?pack=${encodeURIComponent(name)}&state=any`}
          className="text-accent hover:underline"
        >
          on all nodes
        </Link>
      }
    >
      {checks.length === 0 ? (
        <p className="p-4 text-ink-2">No checks in this pack apply to any node.</p>
      ) : (
        <Table caption={`Checks in ${name}`} className="[&_tbody_tr:last-child>*]:border-b-0">
          <TableHead columns={['Check', 'Status']} />
          <tbody>
            {checks.map(({ key, counts }) => (
              <tr key={key} className="hover:bg-hover/60">
                <RowTh>
                  <Link
                    href={`/checks/${encodeURIComponent(key)}`}
                    prefetch={false}
                    className="font-medium hover:underline [overflow-wrap:anywhere]"
                  >
                    {key}
                  </Link>
                </RowTh>
                <Td>
                  <CheckNumbers counts={counts} />
                </Td>
              </tr>
            ))}
          </tbody>
        </Table>
      )}
    </Card>
  );
}

/** Pack file errors with node counts. Renders nothing if there are none. */
function PackErrorList({ faults }: Pick<PackDetail, 'faults'>) {
  if (faults.length === 0) return null;
  return (
    <ErrorCard title={`Errors in ${formatPlural(faults.length, 'file')}`}>
      <p>The last valid version of each file stays active until the error is fixed.</p>
      <ul className="mt-2 flex flex-col gap-2">
        {faults.map(({ fault: { path, message }, nodes }) => (
          <li key={`${path} ${message}`}>
            <span className="text-small text-ink-3">on {formatPlural(nodes, 'node')}</span>
            <code className="block font-mono text-small whitespace-pre-wrap [overflow-wrap:anywhere]">
              {message}
            </code>
          </li>
        ))}
      </ul>
    </ErrorCard>
  );
}

/** Merges variants that differ only in parameter values or paths. */
function mergeVariants(forms: readonly PackForm[]): PackForm[] {
  const merged = new Map<string, PackForm>();
  for (const form of forms) {
    const { version, level, notLoaded } = form.card;
    const key = JSON.stringify([version, level === 'core', filesText(form.card), notLoaded]);
    merged.set(key, { ...form, nodes: form.nodes + (merged.get(key)?.nodes ?? 0) });
  }
  return [...merged.values()];
}

/** The pack's variants across nodes: versions, levels and files. */
function PackVariants({
  forms,
  isBuiltIn,
}: {
  readonly forms: readonly PackForm[];
  readonly isBuiltIn: boolean;
}) {
  const changed = isBuiltIn ? 'overridden' : 'custom';
  return (
    <Card
      flush
      title="Active versions"
      note={forms.length > 1 ? `${forms.length} variants` : undefined}
    >
      <ul className="divide-y divide-line">
        {forms.map(({ card, nodes }) => (
          <li key={JSON.stringify(card)} className="flex flex-col gap-1 px-4 py-2.5">
            <p className="flex flex-wrap items-center gap-x-2 gap-y-1">
              <span className="font-medium">{card.version}</span>
              <Badge>{card.level === 'core' ? 'built-in' : changed}</Badge>
              <span className="text-ink-3">on {formatPlural(nodes, 'node')}</span>
              <span className="text-small text-ink-3">{filesText(card)}</span>
            </p>
            {card.notLoaded.length > 0 && (
              <p className="text-small text-warning [overflow-wrap:anywhere]">
                Not loaded (unsupported type): {card.notLoaded.join(', ')}
              </p>
            )}
          </li>
        ))}
      </ul>
    </Card>
  );
}
