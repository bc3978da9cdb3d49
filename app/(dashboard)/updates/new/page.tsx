import { MissingPermission } from '@/app/_components/missing-permission';
import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { PatchForm } from '../_components/patch-form';

export const metadata = { title: 'New patch run' };

export default async function NewPatchRunPage({ searchParams }: PageProps<'/updates/new'>) {
  const isAgent = (await searchParams).kind === 'agent';
  const user = await requireUser('/updates/new');
  return (
    <>
      <PageHeader
        title={isAgent ? 'Upgrade agents' : 'New patch run'}
        trail={[{ href: '/updates', label: 'Updates' }]}
        note="Hosts update in waves, a canary first, and must end healthy. The first failure stops the run."
      />
      {user.role !== 'viewer' && user.grants.includes('enforce') ? (
        <PatchForm />
      ) : (
        <MissingPermission grant="enforce" />
      )}
    </>
  );
}
