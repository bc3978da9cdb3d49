'use client';
import { useQuery } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { type ComponentProps, type FormEvent, useId, useLayoutEffect, useRef } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { CodeLine } from '@/app/_components/ui/code-line';
import { FormError } from '@/app/_components/ui/form-error';
import { OutputText } from '@/app/_components/ui/output-text';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import { chooseLogSource, type LogHints } from '@/common/monitoring/check-logs';

interface NodeLogsProps {
  readonly nodeId: string;
  readonly source: string;
  readonly search: string;
  /** About the problem that linked here. */
  readonly hints: LogHints;
}

/** Each read is audited, so nothing is fetched in the background. */
const ON_DEMAND = { retry: false, gcTime: 0, refetchOnWindowFocus: false } as const;

function allowCommand(reasonCode: string | undefined): string {
  return reasonCode === 'exec-disabled-in-container'
    ? 'docker compose exec agent opsbro agent allow logs && docker compose restart agent'
    : 'sudo opsbro agent allow logs';
}

/** Props of a field that shows `value` unless the user has typed something else. */
function useFieldDefault(value: string): Pick<ComponentProps<'input'>, 'ref' | 'defaultValue'> {
  const ref = useRef<HTMLInputElement>(null);
  const previous = useRef(value);
  useLayoutEffect(() => {
    if (ref.current?.value === previous.current) ref.current.value = value;
    previous.current = value;
  }, [value]);
  return { ref, defaultValue: value };
}

export function NodeLogs({ nodeId, source: chosen, search, hints }: NodeLogsProps) {
  const trpc = useTRPC();
  const router = useRouter();
  const listId = useId();
  const listing = useQuery(trpc.exec.logs.queryOptions({ nodeId }, ON_DEMAND));
  const sources = listing.data?.text.split('\n').filter(Boolean) ?? [];
  const source = chosen || (listing.isSuccess ? chooseLogSource(hints, sources) : '');
  const log = useQuery(
    trpc.exec.logs.queryOptions(
      { nodeId, source, search },
      { ...ON_DEMAND, enabled: source !== '' },
    ),
  );
  // Without a source, the query above shares the listing's result.
  const shown = source === '' ? undefined : log.data;
  const sourceField = useFieldDefault(source);
  const searchField = useFieldDefault(search);

  function submit(event: FormEvent<HTMLFormElement>) {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const next = { source: String(form.get('source')), search: String(form.get('search')) };
    if (next.source === source && next.search === search) void log.refetch();
    else router.replace(`/nodes/${nodeId}/logs?${new URLSearchParams(next)}`, { scroll: false });
  }

  const reasonCode = listing.error?.data?.reasonCode;
  if (reasonCode?.startsWith('exec-disabled') || (listing.isSuccess && sources.length === 0)) {
    return (
      <Card title="Logs">
        <div className="flex max-w-xl flex-col items-start gap-3">
          <p>
            This node allows no logs. Only its owner can change that, with this command on the host:
          </p>
          <CodeLine
            text={allowCommand(reasonCode)}
            copyLabel="Copy the command"
            className="w-full"
          />
          <Button busy={listing.isFetching} onClick={() => void listing.refetch()}>
            Try again
          </Button>
        </div>
      </Card>
    );
  }
  return (
    <Card title="Logs" note="last 200 matching lines">
      <div className="flex flex-col gap-4">
        <form onSubmit={submit} className="grid items-end gap-3 sm:grid-cols-[1fr_1fr_auto]">
          <TextField
            label="Unit, file or container"
            name="source"
            list={listId}
            {...sourceField}
            required
          />
          <TextField label="Search" name="search" maxLength={200} {...searchField} />
          <Button type="submit" busy={log.isFetching}>
            Read
          </Button>
          <datalist id={listId}>
            {sources.map((each) => (
              <option key={each} value={each} />
            ))}
          </datalist>
        </form>
        <FormError>{(log.error ?? listing.error)?.message}</FormError>

        {shown?.note && <p className="text-warning">{shown.note}</p>}
        {shown?.text === '' && <p className="text-ink-2">No matching lines.</p>}
        {shown?.text && <OutputText text={shown.text} />}
      </div>
    </Card>
  );
}
