'use client';
import { BellOff, Check } from 'lucide-react';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { useCopyCall } from '@/app/_lib/copy-calls';
import type { ChannelRow } from '@/common/alerting/channel';
import type { OpenIncidentPage } from '@/common/alerting/incident';
import { formatCount, formatPlural } from '@/common/base/format';
import { AlertFilter } from './alert-filter';
import { type AlertParams, openQueryOf } from './alert-params';
import { AlertTabs } from './alert-tabs';
import { ChannelFailures } from './channel-failures';
import { OpenList } from './open-list';
import { useAlertParams } from './use-alert-params';
import { useIncidentActions } from './use-incident-actions';
import { useOpenAlerts } from './use-open-alerts';
import { useSelection } from './use-selection';

interface OpenViewProps {
  /** Undefined if the query in the URL failed. */
  readonly first: OpenIncidentPage | undefined;
  readonly firstParams: AlertParams;
  readonly channels: readonly ChannelRow[];
  readonly mayAct: boolean;
}

/** Open alerts and who is handling them. */
export function OpenView({ first, firstParams, channels, mayAct }: OpenViewProps) {
  const [params, change] = useAlertParams();
  const [held, setHeld] = useState(false);
  const query = openQueryOf(params);
  const { page, isOld, error, refresh } = useOpenAlerts({
    query,
    first,
    firstQuery: openQueryOf(firstParams),
    held,
  });
  const rows = page?.rows ?? [];
  const picked = useSelection(rows.map(({ id }) => id));
  const actions = useIncidentActions({ rows, picked, mayAct });
  useCopyCall({ title: 'These alerts', path: 'alerts.list', type: 'query', input: query });
  return (
    <>
      <PageHeader
        title="Alerts"
        note={page === undefined ? undefined : noteOf(page)}
        actions={
          mayAct && (
            <Button icon={BellOff} onClick={actions.silence} aria-keyshortcuts="s">
              Silence
            </Button>
          )
        }
      />
      <AlertTabs />
      <ChannelFailures first={channels} />
      <AlertFilter params={params} counts={page?.counts} onChange={change} />
      {error !== undefined && (
        <ErrorCard
          title="Failed to load the alerts"
          action={<Button onClick={refresh}>Try again</Button>}
        >
          <p className="whitespace-pre-wrap">{error}</p>
          {page !== undefined && <p>Showing the last loaded data.</p>}
        </ErrorCard>
      )}
      {page !== undefined && (
        <OpenList
          page={page}
          isOld={isOld}
          params={params}
          picked={picked}
          mayAct={mayAct}
          onChange={change}
          onHold={setHeld}
        />
      )}
      <SelectionBar
        count={picked.selected.size}
        onAcknowledge={actions.acknowledge}
        onSilence={actions.silence}
        onClear={picked.clear}
      />
      {actions.dialog}
    </>
  );
}

function noteOf({ counts }: OpenIncidentPage): string {
  const needing = counts['needs-you'];
  const others = counts.acknowledged + counts.held;
  if (needing + others === 0) return 'From nodes, checks, monitors and rules';
  return `${formatCount(needing + others)} open, ${formatPlural(needing, 'needs', 'need')} attention`;
}

interface SelectionBarProps {
  readonly count: number;
  readonly onAcknowledge: () => void;
  readonly onSilence: () => void;
  readonly onClear: () => void;
}

/** Bulk actions that stay visible while scrolling. */
function SelectionBar({ count, onAcknowledge, onSilence, onClear }: SelectionBarProps) {
  if (count === 0) return null;
  return (
    <div
      role="toolbar"
      aria-label="Selection"
      className="sticky bottom-16 z-10 order-last flex flex-wrap items-center gap-2 rounded-lg bg-raised px-3 py-2 shadow-raised md:bottom-4"
    >
      <span className="mr-auto">{formatPlural(count, 'alert')} selected</span>
      <Button variant="quiet" onClick={onClear}>
        Clear
      </Button>
      <Button icon={BellOff} onClick={onSilence}>
        Silence
      </Button>
      <Button icon={Check} variant="primary" onClick={onAcknowledge}>
        Acknowledge
      </Button>
    </div>
  );
}
