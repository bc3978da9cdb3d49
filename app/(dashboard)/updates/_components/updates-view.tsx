'use client';

import { Plus } from 'lucide-react';
import type { ReactElement } from 'react';
import { ButtonLink } from '@/app/_components/ui/button';
import { PageHeader } from '@/app/_components/ui/page-header';
import { useMayEdit } from '@/app/_lib/role';
import { PendingUpdates } from './pending-updates';
import { RunList } from './run-list';

export function UpdatesView(): ReactElement {
  const mayEdit = useMayEdit();
  return (
    <>
      <PageHeader
        title="Updates"
        note="Patch and reboot hosts in waves, and upgrade their agents."
        actions={
          mayEdit && (
            <>
              <ButtonLink href="/updates/new?kind=agent">Upgrade agents</ButtonLink>
              <ButtonLink href="/updates/new" variant="primary" icon={Plus}>
                New patch run
              </ButtonLink>
            </>
          )
        }
      />
      <RunList />
      <PendingUpdates />
    </>
  );
}
