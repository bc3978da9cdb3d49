'use client';
import { ExternalLink, Repeat2 } from 'lucide-react';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { Status, type StatusKind } from '@/app/_components/ui/status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { WarningList } from '@/app/_components/ui/warning-list';
import { cx } from '@/app/_lib/cx';
import { recurrenceWarnings } from '@/common/alerting/recurrence-warnings';
import type { SilenceRow } from '@/common/alerting/silence-view';
import { formatPlural } from '@/common/base/format';
import { LocalTime } from '../../_components/local-time';
import { matcherText } from '../../_components/matcher-text';
import { EndDialog, ExtendDialog } from './silence-end-dialogs';

interface SilenceTableProps {
  readonly silences: readonly SilenceRow[];
  readonly mayAct: boolean;
  readonly onChanged: () => void;
}

const STATES: Readonly<Record<SilenceRow['state'], { kind: StatusKind; word: string }>> = {
  active: { kind: 'warning', word: 'Active' },
  coming: { kind: 'pending', word: 'Scheduled' },
  over: { kind: 'stale', word: 'Expired' },
};

/** Silences, active first. */
export function SilenceTable({ silences, mayAct, onChanged }: SilenceTableProps) {
  const [open, setOpen] = useState<{ readonly of: SilenceRow; readonly verb: 'extend' | 'end' }>();
  const dialog = {
    onClose: () => setOpen(undefined),
    onDone() {
      setOpen(undefined);
      onChanged();
    },
  };
  return (
    <>
      <Table
        caption="Silences"
        className="cards-on-phones rounded-lg [&_tbody_tr:last-child>*]:border-b-0"
      >
        <TableHead
          columns={['State', 'Scope and reason', 'Schedule', 'Suppressing']}
          action="Actions"
        />
        <tbody>
          {silences.map((silence) => (
            <tr key={silence.id} className="align-top">
              <Td className="w-28 align-top">
                <Status {...STATES[silence.state]} />
              </Td>
              <RowTh className="align-top">
                <About silence={silence} />
              </RowTh>
              <Td className="align-top text-ink-2">
                <When silence={silence} />
              </Td>
              <Td
                label="Suppressing"
                className={cx(
                  'align-top whitespace-nowrap text-ink-2',
                  silence.state !== 'active' && 'max-sm:hidden!',
                )}
              >
                {silence.state === 'active' ? formatPlural(silence.holding, 'problem') : '–'}
              </Td>
              <Td className="align-top sm:text-right sm:[&_button]:-my-1.5">
                {mayAct && silence.state !== 'over' && (
                  <span className="inline-flex gap-1">
                    <Button
                      variant="quiet"
                      onClick={() => setOpen({ of: silence, verb: 'extend' })}
                    >
                      Extend
                    </Button>
                    <Button variant="quiet" onClick={() => setOpen({ of: silence, verb: 'end' })}>
                      Expire
                    </Button>
                  </span>
                )}
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
      {open?.verb === 'extend' && <ExtendDialog silence={open.of} {...dialog} />}
      {open?.verb === 'end' && <EndDialog silence={open.of} {...dialog} />}
    </>
  );
}

function About({ silence }: { readonly silence: SilenceRow }) {
  const { matcher, nodeNames, reason, ticket, createdBy, createdMs, kind } = silence;
  return (
    <>
      <p className="font-medium [overflow-wrap:anywhere]">
        {kind === 'maintenance' && 'Maintenance: '}
        {reason}
      </p>
      <p className="text-ink-2 [overflow-wrap:anywhere]">{matcherText(matcher, nodeNames)}</p>
      <WarningList warnings={silence.warnings ?? []} />
      <p className="flex flex-wrap gap-x-3 text-small text-ink-3">
        <span>
          {createdBy}, <RelativeTime atMs={createdMs} />
        </span>
        {ticket !== '' && (
          <a
            href={ticket}
            rel="noreferrer noopener"
            target="_blank"
            className="touch-target inline-flex items-center gap-1 rounded-sm text-accent hover:underline"
          >
            ticket <ExternalLink aria-hidden className="size-3" />
          </a>
        )}
      </p>
    </>
  );
}

function When({
  silence: { window, recurrence, endedMs, startsMs, durationMs, state },
}: {
  readonly silence: SilenceRow;
}) {
  const [fromMs, untilMs] =
    window === null ? [startsMs, endedMs ?? startsMs + durationMs] : [window.startMs, window.endMs];
  return (
    <>
      <p>
        {state === 'active' ? (
          <>
            until <LocalTime atMs={untilMs} timeZone={recurrence?.timeZone} />
          </>
        ) : (
          <LocalTime atMs={fromMs} untilMs={untilMs} timeZone={recurrence?.timeZone} />
        )}
      </p>
      {recurrence !== null && (
        <p className="inline-flex items-center gap-1 text-small text-ink-3" title={recurrence.rule}>
          <Repeat2 aria-hidden className="size-3" />
          recurring ({recurrence.timeZone})
        </p>
      )}
      <WarningList warnings={recurrenceWarnings(recurrence)} />
    </>
  );
}
