import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { mayActAs } from '@/common/admin/user';
import { GLOBAL_SCOPE, packScope, scopeOfZone } from '@/common/packs/pack-revision';
import { RevisionView } from './_components/revision-view';

export const metadata = { title: 'Deployments' };

interface RevisionsPageProps {
  readonly searchParams: Promise<{ scope?: string | string[] }>;
}

export default async function RevisionsPage({ searchParams }: RevisionsPageProps) {
  const user = await requireUser('/deployments');
  const asked = packScope.safeParse((await searchParams).scope);
  const scope = asked.success ? asked.data : GLOBAL_SCOPE;
  const api = await serverApi();
  const [history, nodes, rollouts, zones, policy] = await Promise.all([
    api.packs.history({ scope }),
    api.packs.nodes({ scope }),
    api.rollouts.list({ scope }),
    api.zones.list(),
    api.rollouts.policy(),
  ]);
  return (
    <RevisionView
      key={scope}
      scope={scope}
      scopes={[GLOBAL_SCOPE, ...zones.map(({ name }) => scopeOfZone(name))]}
      history={history}
      nodes={nodes}
      rollouts={rollouts}
      policy={policy}
      mayChange={mayActAs(user, 'operator')}
      mayFreeze={mayActAs(user, 'admin')}
    />
  );
}
