'use client';
import { useQuery } from '@tanstack/react-query';
import { BellOff } from 'lucide-react';
import { useQueryStates } from 'nuqs';
import { Button } from '@/app/_components/ui/button';
import { Chip } from '@/app/_components/ui/chip';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useHotkey } from '@/app/_lib/hotkeys';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import type { SilenceRow } from '@/common/alerting/silence-view';
import { formatPlural } from '@/common/base/format';
import { AlertTabs } from '../../_components/alert-tabs';
import { SilenceDialog } from '../../_components/silence-button';
import { silenceParams } from './silence-params';
import { SilenceTable } from './silence-table';

/** Poll, because silences start and expire without user action. */
const REFRESH_MS = 15_000;

interface SilenceViewProps {
  readonly first: readonly SilenceRow[];
  readonly firstAll: boolean;
  readonly mayAct: boolean;
}

/** Silences with their scope, expiry, author and reason. */
export function SilenceView({ first, firstAll, mayAct }: SilenceViewProps) {
  const trpc = useTRPC();
  const [params, setParams] = useQueryStates(silenceParams, { history: 'push', scroll: false });
  const { all } = params;
  const { data, error, refetch } = useQuery(
    trpc.silences.list.queryOptions(
      { all },
      {
        ...(all === firstAll ? { initialData: [...first] } : {}),
        placeholderData: [...first],
        refetchInterval: REFRESH_MS,
      },
    ),
  );
  useAlertUpdates(() => void refetch());
  useCopyCall({
    title: 'These silences',
    path: 'silences.list',
    type: 'query',
    input: { all },
  });
  const open = () => void setParams({ new: true });
  const close = () => void setParams({ new: null, maintenance: null });
  useHotkey('s', 'New silence', () => mayAct && open());
  const silences = data ?? first;
  return (
    <>
      <PageHeader
        title="Alerts"
        note={noteOf(silences)}
        actions={
          mayAct && (
            <Button icon={BellOff} variant="primary" onClick={open} aria-keyshortcuts="s">
              New silence
            </Button>
          )
        }
      />
      <AlertTabs />
      <div>
        <Chip pressed={all} onPress={() => void setParams({ all: !all })}>
          Show expired
        </Chip>
      </div>
      {error !== null && (
        <ErrorCard title="Failed to load the silences">
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      <section aria-label="Silences" className="min-w-0 rounded-lg border border-line bg-surface">
        {silences.length === 0 ? (
          <EmptyState icon={BellOff} title="No silences">
            A silence suppresses notifications, once or on a schedule such as a weekly maintenance
            window. Problems that remain when it expires are notified.
          </EmptyState>
        ) : (
          <SilenceTable silences={silences} mayAct={mayAct} onChanged={() => void refetch()} />
        )}
      </section>
      {(params.new || params.maintenance) && mayAct && (
        <SilenceDialog
          isMaintenance={params.maintenance}
          onClose={close}
          onDone={() => {
            close();
            void refetch();
          }}
        />
      )}
    </>
  );
}

function noteOf(silences: readonly SilenceRow[]): string {
  const active = silences.filter(({ state }) => state === 'active').length;
  return active === 0
    ? 'No active silences'
    : `${formatPlural(active, 'silence', 'silences')} active`;
}
