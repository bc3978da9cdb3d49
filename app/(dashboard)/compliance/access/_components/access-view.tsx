'use client';
import { useQuery } from '@tanstack/react-query';
import { Download } from 'lucide-react';
import { parseAsString, parseAsStringLiteral, useQueryStates } from 'nuqs';
import type { ReactElement } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { QueryField } from '@/app/_components/ui/query-field';
import { Segmented } from '@/app/_components/ui/segmented';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { saveFile } from '@/app/_lib/save-file';
import { useTRPC } from '@/app/_lib/trpc';
import { asCsv } from '@/common/base/csv';
import { grouped } from '@/common/base/grouped';
import type { FleetAccess } from '@/common/compliance/access/fleet-access';
import { ComplianceTabs } from '../../_components/compliance-tabs';
import { AccountTable, KeyTable } from './access-tables';
import { NameList } from './name-list';
import { accessCsvRows, filterLogins, loginsOf, unknownTexts } from './prepare-access';
import { RemovalTable } from './removal-table';

const VIEWS = [
  { value: 'accounts', label: 'Accounts' },
  { value: 'keys', label: 'SSH keys' },
  { value: 'removals', label: 'Removals' },
] as const;

const PARAMS = {
  view: parseAsStringLiteral(VIEWS.map(({ value }) => value)).withDefault('accounts'),
  q: parseAsString.withDefault(''),
};

/** Who can log in where. */
export function AccessView(): ReactElement {
  const [{ view, q }, setParams] = useQueryStates(PARAMS);
  const { data, error } = useQuery(useTRPC().hostAccess.inventory.queryOptions());
  useCopyCall({ title: 'Accounts on all nodes', path: 'hostAccess.inventory', type: 'query' });
  const download = () => data && saveFile('access.csv', asCsv(accessCsvRows(data)), 'text/csv');
  return (
    <>
      <PageHeader
        title="Access"
        note="Who can log in where. Only admins see this page."
        actions={
          <Button icon={Download} disabled={data === undefined} onClick={download}>
            CSV
          </Button>
        }
      />
      <ComplianceTabs isAdmin />
      <div className="flex flex-wrap items-start gap-3">
        <Segmented
          label="Access view"
          options={VIEWS}
          value={view}
          onChange={(next) => void setParams({ view: next })}
        />
        {view !== 'removals' && (
          <QueryField
            label="Filter accounts and keys"
            placeholder="Account, key or node"
            value={q}
            onChange={(next) => void setParams({ q: next })}
          />
        )}
      </div>
      {error !== null && <ErrorCard title="Failed to load the accounts">{error.message}</ErrorCard>}
      {view === 'removals' ? (
        <RemovalTable />
      ) : (
        <Inventory access={data} isKeys={view === 'keys'} q={q} />
      )}
    </>
  );
}

interface InventoryProps {
  readonly access: FleetAccess | undefined;
  readonly isKeys: boolean;
  readonly q: string;
}

function Inventory({ access, isKeys, q }: InventoryProps) {
  if (access === undefined) return <Skeleton className="h-64" />;
  const all = loginsOf(access);
  // Each key is matched alone, so that a search does not list the other keys of its account.
  const perKey = () =>
    all.flatMap(({ node, account }) =>
      account.keys.map((key) => ({ node, account: { ...account, keys: [key] } })),
    );
  const logins = filterLogins(isKeys ? perKey() : all, q);
  const Found = isKeys ? KeyTable : AccountTable;
  return (
    <>
      <Gaps nodes={access.nodes} />
      {logins.length > 0 ? (
        <Found logins={logins} />
      ) : (
        <EmptyState title={`No ${q === '' ? '' : 'matching '}${isKeys ? 'SSH keys' : 'accounts'}`}>
          Agents report local accounts and their keys within a minute of a change.
        </EmptyState>
      )}
    </>
  );
}

function Gaps({ nodes }: Pick<FleetAccess, 'nodes'>) {
  const all = nodes.flatMap((node) =>
    unknownTexts(node).map((text) => ({ text, name: node.name })),
  );
  if (all.length === 0) return null;
  return (
    <Card title="Unknown" note="others may have access to these nodes">
      <ul className="flex flex-col gap-2">
        {Array.from(
          grouped(all, ({ text }) => text),
          ([text, found]) => (
            <li key={text} className="[overflow-wrap:anywhere]">
              {text}
              <span className="block text-small text-ink-2">
                <NameList names={found.map(({ name }) => name)} />
              </span>
            </li>
          ),
        )}
      </ul>
    </Card>
  );
}
