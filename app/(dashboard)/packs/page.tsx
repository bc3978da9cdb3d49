import Link from 'next/link';
import { Badge } from '@/app/_components/ui/badge';
import { ButtonLink } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { formatCount, formatPlural } from '@/common/base/format';
import type { CatalogueRow } from '@/common/packs/pack-revision';
import { scopeLabel } from '@/common/packs/parameters/parameter-scope';

export const metadata = { title: 'Packs' };

/** All packs with their levels. The list changes only when files do, which is rare. */
export default async function PacksPage() {
  await requireUser('/packs');
  const packs = await (await serverApi()).packs.catalogue();
  return (
    <>
      <PageHeader
        title="Packs"
        note={formatPlural(packs.length, 'pack')}
        actions={
          <>
            <ButtonLink href="/packs/kv">Key-value store</ButtonLink>
            <ButtonLink href="/packs/revisions">Deployments</ButtonLink>
          </>
        }
      />
      <Card
        flush
        title="Packs"
        note="a pack’s checks and dashboards apply only where its service is detected"
      >
        <Table caption="Packs" className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
          <thead>
            <tr>
              <Th>Pack</Th>
              <Th>Version</Th>
              <Th>Source</Th>
              <Th numeric>Installed on</Th>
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
                <Td numeric label="Installed on">
                  {formatCount(pack.nodes)}
                </Td>
              </tr>
            ))}
          </tbody>
        </Table>
      </Card>
    </>
  );
}

/** Includes deployed packs that no node has reported yet. */
function addressOf({ name, nodes, levels }: CatalogueRow): string {
  if (nodes > 0) return `/packs/${encodeURIComponent(name)}`;
  return `/packs/revisions?scope=${encodeURIComponent(levels[0]?.scope ?? 'global')}`;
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
