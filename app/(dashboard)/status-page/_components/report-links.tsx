'use client';

import { useQuery } from '@tanstack/react-query';
import { Globe } from 'lucide-react';
import { parseAsBoolean, useQueryState } from 'nuqs';
import { Button } from '@/app/_components/ui/button';
import { useTRPC } from '@/app/_lib/trpc';
import { StatusPageDialog } from './status-page-dialog';

export function ReportLinks() {
  const trpc = useTRPC();
  const [isOpen, setOpen] = useQueryState('publish', parseAsBoolean.withDefault(false));
  const settings = useQuery(
    trpc.statusPage.settings.queryOptions(undefined, { enabled: isOpen }),
  ).data;
  const monitors = useQuery(trpc.monitors.list.queryOptions(undefined, { enabled: isOpen })).data;
  return (
    <>
      <Button icon={Globe} onClick={() => void setOpen(true)}>
        Status page
      </Button>
      {isOpen && settings && monitors && (
        <StatusPageDialog first={settings} monitors={monitors} onClose={() => void setOpen(null)} />
      )}
    </>
  );
}
