'use client';
import { keepPreviousData, skipToken, useQuery } from '@tanstack/react-query';
import { StatusIcon } from '@/app/_components/ui/status';
import { WarningList } from '@/app/_components/ui/warning-list';
import { shownNowMs } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import { isEverything } from '@/common/alerting/alert-matcher';
import type { SilenceEdit } from '@/common/alerting/silence';
import type { SilencePreview as Preview } from '@/common/alerting/silence-view';
import { formatCount } from '@/common/base/format';
import { effectText, windowText } from './preview-text';
import { SEVERITY_STATUS } from './severity-status';

const SHOWN_MAX = 3;

interface PreviewProps {
  /** Undefined while the form is invalid. */
  readonly edit: SilenceEdit | undefined;
}

/** What a silence would suppress and when. It is short, for the form's pinned footer. */
export function SilencePreview({ edit }: PreviewProps) {
  const { data, error } = useQuery(
    useTRPC().silences.preview.queryOptions(edit ?? skipToken, {
      placeholderData: keepPreviousData,
      retry: false,
      trpc: { abortOnUnmount: true },
    }),
  );
  return (
    <section
      aria-label="Preview"
      className="w-full rounded-md border border-line bg-canvas px-3 py-2"
    >
      <div role="status" className="flex flex-col gap-1">
        {edit === undefined && <p className="text-ink-3">Complete the form to see a preview.</p>}
        {edit !== undefined && error !== null && <p className="text-critical">{error.message}</p>}
        {edit !== undefined && error === null && data === undefined && (
          <p className="text-ink-3">Matching current problems…</p>
        )}
        {edit !== undefined && error === null && data !== undefined && (
          <Previewed preview={data} edit={edit} />
        )}
      </div>
    </section>
  );
}

interface PreviewedProps {
  readonly preview: Preview;
  readonly edit: SilenceEdit;
}

function Previewed({ preview, edit: { matcher, recurrence } }: PreviewedProps) {
  const { conditions, conditionsTotal } = preview;
  const more = conditionsTotal - Math.min(SHOWN_MAX, conditions.length);
  return (
    <>
      {isEverything(matcher) && (
        <WarningList
          warnings={['This would suppress all notifications. Narrow the scope above.']}
        />
      )}
      <WarningList warnings={preview.warnings} />
      <p>{effectText(preview, shownNowMs())}</p>
      {conditions.length > 0 && (
        <ul className="flex flex-col text-small">
          {conditions.slice(0, SHOWN_MAX).map(({ key, severity, check, nodeName, text }) => (
            <li key={key} className="flex min-w-0 items-start gap-2">
              <StatusIcon
                kind={SEVERITY_STATUS[severity].kind}
                label={SEVERITY_STATUS[severity].word}
              />
              <span className="min-w-0 truncate">
                {[check, nodeName].filter(Boolean).join(' on ')}
                <span className="text-ink-3"> {text}</span>
              </span>
            </li>
          ))}
          {more > 0 && <li className="pl-6 text-ink-3">and {formatCount(more)} more</li>}
        </ul>
      )}
      <p className="text-small text-ink-3">{windowText(preview, recurrence?.timeZone)}</p>
    </>
  );
}
