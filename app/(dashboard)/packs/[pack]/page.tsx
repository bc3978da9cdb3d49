import { notFound } from 'next/navigation';
import { requireUser } from '@/app/_lib/current-user';
import { isMissing } from '@/app/_lib/is-missing';
import { serverApi } from '@/app/_lib/server-api';
import { mayActAs } from '@/common/admin/user';
import { GLOBAL_SCOPE, scopeOfZone } from '@/common/packs/pack-revision';
import { PackView } from './_components/pack-view';

interface PackPageProps {
  readonly params: Promise<{ pack: string }>;
}

export async function generateMetadata({ params }: PackPageProps) {
  return { title: decodeURIComponent((await params).pack).slice(0, 64) };
}

export default async function PackPage({ params }: PackPageProps) {
  const pack = decodeURIComponent((await params).pack).slice(0, 64);
  const user = await requireUser(`/packs/${encodeURIComponent(pack)}`);
  const api = await serverApi();
  const detail = await api.configuration.pack({ pack }).catch((error: unknown) => {
    if (isMissing(error)) notFound();
    throw error;
  });
  const [rows, catalogue, zones] = await Promise.all([
    api.checks.groups({ by: 'check', pack }),
    api.packs.catalogue(),
    api.zones.list(),
  ]);
  const { levels = [], version = '' } = catalogue.find(({ name }) => name === pack) ?? {};
  return (
    <PackView
      detail={detail}
      checks={rows}
      levels={levels}
      scopes={[GLOBAL_SCOPE, ...zones.map(({ name }) => scopeOfZone(name))]}
      isBuiltIn={version !== ''}
      mayChange={mayActAs(user, 'operator')}
    />
  );
}
