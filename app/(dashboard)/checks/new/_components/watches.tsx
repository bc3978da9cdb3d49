'use client';

import { useMutation, useQuery } from '@tanstack/react-query';
import { Pencil, Plus, Trash2 } from 'lucide-react';
import Link from 'next/link';
import { useState } from 'react';
import { PendingNotice } from '@/app/_components/pending-notice';
import { Button, IconButton } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { WarningList } from '@/app/_components/ui/warning-list';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';
import type { Watch, WatchRow } from '@/common/monitoring/watch';
import { WatchDialog, type WatchEdit } from './watch-dialog';
import { RUNNING_LISTS, WATCH_TITLES, type WatchKind } from './watch-form';

/** Log alerts and "must be running" checks. */
export function Watches({
  first,
  opened,
}: {
  first: readonly WatchRow[];
  opened: WatchKind | undefined;
}) {
  const trpc = useTRPC();
  const mayEdit = useMayEdit();
  const [edit, setEdit] = useState<WatchEdit | undefined>(opened && { kind: opened });
  const [removed, setRemoved] = useState<string>();
  const [pending, setPending] = useState<string>();
  const { data, refetch } = useQuery(
    trpc.checks.watches.queryOptions(undefined, {
      initialData: [...first],
      gcTime: 0,
      refetchOnMount: 'always',
    }),
  );
  const remove = useMutation(
    trpc.packs.removeWatch.mutationOptions({ onSuccess: (saved) => finish(saved.pending) }),
  );

  async function finish(notice: string): Promise<void> {
    await refetch();
    setPending(notice);
    setEdit(undefined);
    setRemoved(undefined);
  }

  if (!mayEdit && data.length === 0) return null;
  return (
    <>
      <PendingNotice pending={pending} />
      <Card flush title="Services and logs">
        <ul>
          {data.map(({ name, definition, warnings = [] }) => (
            <li key={name} className="flex items-center gap-1 border-line border-b py-2 pr-2 pl-4">
              <div className="min-w-0 flex-1 [overflow-wrap:anywhere]">
                <Link
                  href={`/checks/custom.${name}`}
                  prefetch={false}
                  className="font-medium text-accent hover:underline"
                >
                  custom.{name}
                </Link>
                <p className="text-small text-ink-2">
                  {definition === null ? 'Edit this file under Packs.' : describe(definition)}
                </p>
                <WarningList warnings={warnings} />
              </div>
              {mayEdit && definition !== null && (
                <IconButton
                  label={`Edit ${name}`}
                  icon={Pencil}
                  onClick={() =>
                    setEdit({
                      kind: definition.log ? 'log' : 'running',
                      saved: { name, definition },
                    })
                  }
                />
              )}
              {mayEdit && (
                <IconButton
                  label={`Remove ${name}`}
                  icon={Trash2}
                  onClick={() => setRemoved(name)}
                />
              )}
            </li>
          ))}
        </ul>
        {mayEdit && (
          <div className="flex flex-wrap gap-2 p-4">
            {(['running', 'log'] as const).map((kind) => (
              <Button key={kind} icon={Plus} onClick={() => setEdit({ kind })}>
                {WATCH_TITLES[kind]}
              </Button>
            ))}
          </div>
        )}
      </Card>
      {mayEdit && edit !== undefined && (
        <WatchDialog {...edit} onSaved={finish} onClose={() => setEdit(undefined)} />
      )}
      {removed !== undefined && (
        <ConfirmDialog
          title={`Remove ${removed}`}
          does="Remove"
          busy={remove.isPending}
          error={remove.error?.message}
          onConfirm={() => remove.mutate({ name: removed })}
          onClose={() => setRemoved(undefined)}
        >
          The check stops and its alerts close. Its file remains in the revision history.
        </ConfirmDialog>
      )}
    </>
  );
}

function describe({ log, running, severity, if_group, nodes }: Watch): string {
  const condition = log
    ? `${formatPlural(log.count, 'line')} matching "${log.pattern}" in ${log.source} within ${log.window}`
    : `${RUNNING_LISTS.flatMap((list) => running?.[list]).join(', ')} must be running`;
  const group = if_group === '' ? 'all nodes' : `group ${if_group}`;
  return [condition, severity, nodes.length > 0 ? formatPlural(nodes.length, 'node') : group].join(
    ' · ',
  );
}
