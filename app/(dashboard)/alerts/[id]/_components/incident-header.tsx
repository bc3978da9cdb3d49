'use client';
import { useMutation } from '@tanstack/react-query';
import { BellOff, Check, Undo2 } from 'lucide-react';
import { Button } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { PageHeader } from '@/app/_components/ui/page-header';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { useTRPC } from '@/app/_lib/trpc';
import type { IncidentDetail } from '@/common/alerting/incident';
import { formatPlural, formatSeconds } from '@/common/base/format';
import { SEVERITY_STATUS, SeverityStatus } from '../../_components/severity-status';
import { openText } from '../../_components/status-text';
import { useIncidentActions } from '../../_components/use-incident-actions';

interface IncidentHeaderProps {
  readonly incident: IncidentDetail;
  readonly mayAct: boolean;
}

/** An incident's title, status and actions. */
export function IncidentHeader({ incident, mayAct }: IncidentHeaderProps) {
  const { id, title, ack, closedMs } = incident;
  const trpc = useTRPC();
  const release = useMutation(trpc.alerts.unacknowledge.mutationOptions());
  const isOpen = closedMs === null;
  const hasFix = incident.driftedRules?.some(({ isFailing }) => isFailing);
  const actions = useIncidentActions({
    rows: [incident],
    picked: { targetIds: () => [id], clear: () => undefined },
    mayAct: mayAct && isOpen,
  });
  return (
    <>
      <PageHeader
        title={title}
        trail={[{ href: '/alerts', label: 'Alerts' }]}
        note={<IncidentState incident={incident} />}
        actions={
          mayAct &&
          isOpen && (
            <>
              <Button icon={BellOff} onClick={actions.silence} aria-keyshortcuts="s">
                Silence
              </Button>
              {ack === null ? (
                <Button
                  icon={Check}
                  variant={hasFix ? 'secondary' : 'primary'}
                  onClick={actions.acknowledge}
                  aria-keyshortcuts="e"
                >
                  Acknowledge
                </Button>
              ) : (
                <Button
                  icon={Undo2}
                  busy={release.isPending}
                  onClick={() => release.mutate({ id })}
                  title="Resume reminders and escalation"
                >
                  Unacknowledge
                </Button>
              )}
            </>
          )
        }
      />
      <FormError>{release.error?.message}</FormError>
      {actions.dialog}
    </>
  );
}

function IncidentState({ incident }: { readonly incident: IncidentDetail }) {
  const { id, severity, worst, openedMs, startMs, closedMs, subjects, shared, isGone } = incident;
  const isReopened = incident.events.filter(({ kind }) => kind === 'opened').length > 1;
  return (
    <div className="flex flex-wrap items-center gap-x-3 gap-y-1">
      <SeverityStatus severity={severity} isGone={isGone} handling={incident.handling} />
      {closedMs === null ? (
        <span>
          started <RelativeTime atMs={openedMs} />
          {isReopened && (
            <>
              , reopened <RelativeTime atMs={startMs} />
            </>
          )}
        </span>
      ) : (
        <span>
          {isGone ? 'ended without a recovery' : 'resolved'} <RelativeTime atMs={closedMs} />, after{' '}
          {formatSeconds((closedMs - (isReopened ? startMs : openedMs)) / 1_000)}
          {isReopened && ' since it reopened'}
          {`; highest severity: ${SEVERITY_STATUS[worst].word.toLowerCase()}`}
        </span>
      )}
      {subjects > 1 && (
        <span className="text-ink-3">
          {closedMs === null ? `${openText(incident)} firing` : formatPlural(subjects, 'problem')}
        </span>
      )}
      {shared.length > 0 && <span className="text-ink-3">grouped because {shared.join('; ')}</span>}
      <span className="text-ink-3">ID {id}</span>
    </div>
  );
}
