'use client';
import { useMutation } from '@tanstack/react-query';
import { Eye, Send } from 'lucide-react';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { StatusIcon } from '@/app/_components/ui/status';
import { useTRPC } from '@/app/_lib/trpc';
import type {
  ChannelEdit,
  ChannelPreview,
  ChannelTest,
  ChannelTrial,
} from '@/common/alerting/channel';
import type { IncidentRow } from '@/common/alerting/incident';
import { formatMs } from '@/common/base/format';
import { PastAlertField } from '../../_components/past-alert-field';

interface TestChannelProps {
  /** Undefined while the form is invalid. */
  readonly edit: ChannelEdit | undefined;
  /** Reveals validation errors. */
  readonly onTried: () => void;
  /** Receives custom template errors by field name. */
  readonly onProblems: (problems: ChannelPreview['problems']) => void;
}

/** Previews or sends a message with the unsaved settings. */
export function TestChannel({ edit, onTried, onProblems }: TestChannelProps) {
  const trpc = useTRPC();
  const [alert, setAlert] = useState<IncidentRow>();
  const test = useMutation(trpc.channels.test.mutationOptions());
  const preview = useMutation(
    trpc.channels.preview.mutationOptions({ onSuccess: ({ problems }) => onProblems(problems) }),
  );
  const error = test.error ?? preview.error;

  function start(action: { mutate: (wanted: ChannelTest) => void }) {
    onTried();
    if (edit === undefined) return;
    action.mutate({ ...edit, ...(alert === undefined ? {} : { incidentId: alert.id }) });
  }

  return (
    <section
      aria-label="Test channel"
      className="flex flex-col gap-3 rounded-md border border-line bg-canvas p-3"
    >
      <PastAlertField
        label="Alert to test with"
        none="sample alert"
        value={alert}
        onChange={setAlert}
      />
      <div className="flex flex-wrap items-center gap-2">
        <Button icon={Send} busy={test.isPending} onClick={() => start(test)}>
          Send a test alert
        </Button>
        <Button icon={Eye} variant="quiet" busy={preview.isPending} onClick={() => start(preview)}>
          Preview message
        </Button>
      </div>
      <div role="status" className="flex flex-col gap-2 empty:hidden">
        {error !== null && <p className="text-critical">{error.message}</p>}
        {test.data !== undefined && !test.isPending && <Trial trial={test.data} />}
      </div>
      {preview.data !== undefined && (
        <figure className="flex min-w-0 flex-col gap-1">
          {preview.data.subject !== '' && (
            <figcaption className="font-medium [overflow-wrap:anywhere]">
              {preview.data.subject}
            </figcaption>
          )}
          <pre className="max-h-72 overflow-y-auto font-mono text-small whitespace-pre-wrap [overflow-wrap:anywhere]">
            {preview.data.text}
          </pre>
        </figure>
      )}
    </section>
  );
}

function Trial({ trial: { isDelivered, response, durationMs } }: { readonly trial: ChannelTrial }) {
  return (
    <p className="flex items-start gap-2">
      <StatusIcon kind={isDelivered ? 'ok' : 'critical'} className="mt-0.5" />
      <span className="min-w-0 [overflow-wrap:anywhere]">
        {isDelivered ? 'Delivered' : 'Not delivered'} after {formatMs(durationMs)}
        {response !== '' && `: ${response}`}
      </span>
    </p>
  );
}
