import type { ReactElement } from 'react';
import { PermissionNotice } from '@/app/_components/missing-permission';
import { ButtonLink } from '@/app/_components/ui/button';
import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { NeedsRole } from '@/app/(dashboard)/settings/_components/needs-role';
import { NewRule } from './_components/new-rule';

export const metadata = { title: 'New rule' };

export default async function NewRulePage(): Promise<ReactElement> {
  const { role } = await requireUser('/compliance/new');
  const mayEdit = role !== 'viewer';
  return (
    <>
      <PageHeader
        title="New rule"
        trail={[{ href: '/compliance', label: 'Compliance' }]}
        note="Describe how hosts should be. A new rule only audits until you enforce it."
        actions={mayEdit && <ButtonLink href="/packs/editor?new=rule">Write YAML</ButtonLink>}
      />
      <PermissionNotice grant="enforce" action="Previewing and deploying a rule" />
      {mayEdit ? (
        <NewRule types={await (await serverApi()).packs.ruleTypes()} />
      ) : (
        <NeedsRole needed="operator" own={role} />
      )}
    </>
  );
}
