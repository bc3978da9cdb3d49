'use client';

import Link from 'next/link';
import { parseAsString, useQueryState } from 'nuqs';
import { Badge } from '@/app/_components/ui/badge';
import { Card } from '@/app/_components/ui/card';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { QueryField } from '@/app/_components/ui/query-field';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { formatPlural } from '@/common/base/format';
import type { CatalogueRow } from '@/common/packs/pack-revision';
import { scopeLabel } from '@/common/packs/parameters/parameter-scope';

/** The packs in use, followed by the others, which are folded unless a search finds them. */
export function PackList({ packs }: { readonly packs: readonly CatalogueRow[] }) {
  const [query, setQuery] = useQueryState('q', parseAsString.withDefault(''));
  const words = query.toLowerCase().split(/\s+/).filter(Boolean);
  const found = packs.filter(({ name, summary }) =>
    words.every((word) => `${name} ${summary}`.toLowerCase().includes(word)),
  );
  const [used, unused] = [found.filter(isInUse), found.filter((pack) => !isInUse(pack))];
  return (
    <>
      <QueryField
        label="Filter packs"
        placeholder="Name or description"
        value={query}
        onChange={(text) => void setQuery(text)}
      />
      {found.length === 0 && <EmptyState title="No packs match the filter" />}
      {used.length > 0 && (
        <Card flush title="In use" note={used.length}>
          <PackTable title="Packs in use" packs={used} isUsed />
        </Card>
      )}
      {unused.length > 0 && (
        <Disclosure
          summary={formatPlural(unused.length, 'other pack')}
          note="They apply when a node runs their service, or when you configure them."
          open={words.length > 0 || used.length === 0}
        >
          <div className="mt-2 rounded-lg border border-line bg-surface">
            <PackTable title="Other packs" packs={unused} isUsed={false} />
          </div>
        </Disclosure>
      )}
    </>
  );
}

/** A custom or customised pack stays in view even if it applies nowhere. */
function isInUse({ nodesUsing, version, levels }: CatalogueRow): boolean {
  return nodesUsing > 0 || version === '' || levels.length > 0;
}

interface PackTableProps {
  readonly title: string;
  readonly packs: readonly CatalogueRow[];
  readonly isUsed: boolean;
}

function PackTable({ title, packs, isUsed }: PackTableProps) {
  return (
    <Table caption={title} className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
      <thead>
        <tr>
          <Th>Pack</Th>
          <Th className="w-24">Version</Th>
          <Th className="w-64">Source</Th>
          {isUsed && (
            <Th numeric className="w-28">
              Used on
            </Th>
          )}
        </tr>
      </thead>
      <tbody>
        {packs.map((pack) => (
          <tr key={pack.name} className="hover:bg-hover/60">
            <RowTh>
              <Link
                href={addressOf(pack)}
                prefetch={false}
                className="font-mono font-medium hover:underline"
              >
                {pack.name}
              </Link>
              <span className="block text-small text-ink-3">{pack.summary}</span>
            </RowTh>
            <Td label="Version">{pack.version || '–'}</Td>
            <Td label="Source">
              <Sources pack={pack} />
            </Td>
            {isUsed && (
              <Td numeric label="Used on">
                {formatPlural(pack.nodesUsing, 'node')}
              </Td>
            )}
          </tr>
        ))}
      </tbody>
    </Table>
  );
}

/** Includes deployed packs that no node has reported yet. */
function addressOf({ name, nodes, levels }: CatalogueRow): string {
  if (nodes > 0) return `/packs/${encodeURIComponent(name)}`;
  return `/deployments?scope=${encodeURIComponent(levels[0]?.scope ?? 'global')}`;
}

function Sources({ pack: { version, levels } }: { readonly pack: CatalogueRow }) {
  const behind = levels
    .flatMap(({ files }) => files)
    .filter(({ lineage }) => lineage === 'behind').length;
  return (
    <span className="flex flex-wrap items-center gap-1">
      {version !== '' && <Badge>built-in</Badge>}
      {levels.map(({ scope, files }) => (
        <Badge key={scope}>
          {scopeLabel(scope)}: {formatPlural(files.length, 'file')}
        </Badge>
      ))}
      {behind > 0 && (
        <span className="text-small text-warning">{formatPlural(behind, 'file')} outdated</span>
      )}
    </span>
  );
}
