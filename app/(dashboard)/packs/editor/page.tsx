import type { ReactElement } from 'react';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { mayActAs } from '@/common/admin/user';
import { describeFunctions, FUNCTIONS } from '@/common/expression/function-table';
import { GLOBAL_SCOPE, scopeOfZone } from '@/common/packs/pack-revision';
import { PackEditor } from './_components/pack-editor';

export const metadata = { title: 'Pack editor' };

interface EditorPageProps {
  readonly searchParams: Promise<Record<string, string | string[] | undefined>>;
}

export default async function EditorPage({ searchParams }: EditorPageProps): Promise<ReactElement> {
  const query = new URLSearchParams(
    Object.entries(await searchParams).map(([name, value]) => [name, String(value)]),
  );
  const user = await requireUser(query.size === 0 ? '/packs/editor' : `/packs/editor?${query}`);
  if (!mayActAs(user, 'operator'))
    return <Unavailable why="Editing packs requires the operator role" />;
  const api = await serverApi();
  const scopes = [GLOBAL_SCOPE, ...(await api.zones.list()).map(({ name }) => scopeOfZone(name))];
  const scope = query.get('scope') ?? GLOBAL_SCOPE;
  if (!scopes.includes(scope)) return <Unavailable why="This zone does not exist" />;
  const [draft, deployed, catalogue, reported] = await Promise.all([
    api.packs.draft({ scope }),
    api.packs.files({ scope }),
    api.packs.catalogue(),
    api.nodes.list({ pageSize: 1, sort: 'age', agentsOnly: true }),
  ]);
  const inherited = catalogue.filter(
    ({ version, levels }) =>
      version !== '' ||
      (scope !== GLOBAL_SCOPE && levels.some((level) => level.scope === GLOBAL_SCOPE)),
  );
  return (
    <PackEditor
      key={scope}
      scopes={scopes}
      firstDraft={draft}
      firstDeployed={deployed}
      inheritedPacks={inherited.map(({ name }) => name)}
      functions={describeFunctions(FUNCTIONS)}
      firstNode={reported.rows[0]}
    />
  );
}

function Unavailable({ why }: { readonly why: string }): ReactElement {
  return (
    <>
      <PageHeader title="Pack editor" trail={[{ href: '/packs', label: 'Packs' }]} />
      <EmptyState title={why} />
    </>
  );
}
