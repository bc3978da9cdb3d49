'use client';
import { useMutation } from '@tanstack/react-query';
import { Eye, Send } from 'lucide-react';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { StatusIcon } from '@/app/_components/ui/status';
import { focusError } from '@/app/_lib/focus-error';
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
export function useChannelTest({ edit, onTried, onProblems }: TestChannelProps) {
  const trpc = useTRPC();
  const [alert, setAlert] = useState<IncidentRow>();
  const test = useMutation(trpc.channels.test.mutationOptions());
  const preview = useMutation(
    trpc.channels.preview.mutationOptions({ onSuccess: ({ problems }) => onProblems(problems) }),
  );
  const [sentText, setSentText] = useState('');

  function start(action: { mutate: (wanted: ChannelTest) => void }, form: HTMLFormElement | null) {
    onTried();
    if (edit !== undefined)
      action.mutate({ ...edit, ...(alert === undefined ? {} : { incidentId: alert.id }) });
    else if (form !== null) focusError(form);
  }

  const text = JSON.stringify([edit?.kind, edit?.values]);
  return {
    alert,
    setAlert,
    preview,
    isSending: test.isPending,
    /** A result says nothing about settings that have changed since. */
    result: text === sentText && !test.isPending ? test : undefined,
    send(form: HTMLFormElement | null) {
      setSentText(edit === undefined ? '' : text);
      start(test, form);
    },
    render: (form: HTMLFormElement | null) => start(preview, form),
  };
}

interface TestProps {
  readonly test: ReturnType<typeof useChannelTest>;
}

/** The button and its result, for the form's footer. */
export function TestButton({ test: { result, isSending, send } }: TestProps) {
  return (
    <>
      <div role="status" className="w-full empty:hidden">
        {result?.error && <p className="text-critical">{result.error.message}</p>}
        {result?.data && <Trial trial={result.data} />}
      </div>
      <Button
        icon={Send}
        className="mr-auto"
        busy={isSending}
        onClick={({ currentTarget }) => send(currentTarget.form)}
      >
        Send a test
      </Button>
    </>
  );
}

/** Selects the alert to test with, and shows its message. */
export function TestOptions({ test: { alert, setAlert, preview, render } }: TestProps) {
  return (
    <div className="flex flex-col gap-3 pt-3">
      <PastAlertField
        label="Alert to test with"
        none="sample alert"
        value={alert}
        onChange={setAlert}
      />
      <div>
        <Button
          icon={Eye}
          busy={preview.isPending}
          onClick={({ currentTarget }) => render(currentTarget.form)}
        >
          Preview message
        </Button>
      </div>
      <FormError>{preview.error?.message}</FormError>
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
    </div>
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
