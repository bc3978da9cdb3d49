import { ButtonLink } from '@/app/_components/ui/button';
import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { mayActAs } from '@/common/admin/user';
import { formatPlural } from '@/common/base/format';
import { PackList } from './_components/pack-list';

export const metadata = { title: 'Packs' };

/** All packs with their levels. The list changes only when files do, which is rare. */
export default async function PacksPage() {
  const user = await requireUser('/packs');
  const packs = await (await serverApi()).packs.catalogue();
  return (
    <>
      <PageHeader
        title="Packs"
        note={formatPlural(packs.length, 'pack')}
        actions={
          <>
            <ButtonLink href="/deployments">Deployments</ButtonLink>
            {mayActAs(user, 'operator') && (
              <ButtonLink variant="primary" href="/packs/editor">
                Open editor
              </ButtonLink>
            )}
          </>
        }
      />
      <PackList packs={packs} />
    </>
  );
}
