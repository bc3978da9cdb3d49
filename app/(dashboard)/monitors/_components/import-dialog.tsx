'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { type FormEvent, type ReactElement, useState } from 'react';
import { PendingNotice } from '@/app/_components/pending-notice';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { FormError } from '@/app/_components/ui/form-error';
import { Table, TableHead, Td } from '@/app/_components/ui/table';
import { TextArea } from '@/app/_components/ui/text-area';
import { useTRPC } from '@/app/_lib/trpc';
import { decodeInput } from '@/common/base/decode-text';
import { messageOf } from '@/common/base/errors';
import { formatPlural } from '@/common/base/format';
import type { ImportedLine } from '@/common/monitoring/monitor-view';
import { targetText } from './monitor-form';

const EXAMPLE = `https://shop.example/health name="Shop" tags=production contains=ok
db.example:5432
tls mail.example:993
ping gateway.example interval=30s`;

export function ImportDialog({ onClose }: { onClose: () => void }): ReactElement {
  const { monitors } = useTRPC();
  const cache = useQueryClient();
  const [text, setText] = useState('');
  const [fileError, setFileError] = useState<string>();
  const preview = useMutation(monitors.import.mutationOptions());
  const save = useMutation(
    monitors.import.mutationOptions({
      async onSuccess({ pending }) {
        await cache.invalidateQueries(monitors.pathFilter());
        if (pending === '') onClose();
      },
    }),
  );
  const lines = preview.data?.lines ?? [];
  const [errors = [], added = [], skipped = []] = ['error', 'add', 'exists'].map((wanted) =>
    lines.filter(({ outcome }) => outcome === wanted),
  );
  const isReady = errors.length === 0 && added.length > 0;

  function change(next: string): void {
    setText(next);
    setFileError(undefined);
    preview.reset();
    save.reset();
  }

  async function load(file: File | undefined): Promise<void> {
    if (file === undefined) return;
    try {
      change(decodeInput(new Uint8Array(await file.arrayBuffer()), file.name));
    } catch (error) {
      setFileError(messageOf(error));
    }
  }

  function submit(event: FormEvent): void {
    event.preventDefault();
    (isReady ? save : preview).mutate({ text, dryRun: !isReady });
  }

  return (
    <Dialog title="Import monitors" onClose={onClose} className="sm:max-w-3xl">
      <DialogForm
        onSubmit={submit}
        does={isReady ? `Add ${formatPlural(added.length, 'monitor')}` : 'Preview'}
        saving={isReady ? save : preview}
        disabled={save.isSuccess}
        onCancel={onClose}
      >
        <TextArea
          label="Targets"
          name="text"
          rows={7}
          wrap="off"
          spellCheck={false}
          className="font-mono"
          placeholder={EXAMPLE}
          hint="One target per line, or CSV with a header row such as name,url,tags,interval. Cells copied from a spreadsheet also work."
          value={text}
          onChange={({ target }) => change(target.value)}
        />
        <input
          type="file"
          aria-label="CSV file"
          accept=".csv,.tsv,.txt"
          className="max-w-full text-ink-2 file:mr-3 file:h-8 file:rounded-md file:border file:border-line-strong file:px-3 file:text-ink"
          onChange={({ target }) => void load(target.files?.[0])}
        />
        <FormError>{fileError}</FormError>
        {lines.length > 0 && (
          <div>
            <p role="status" className="mb-2 font-medium">
              {added.length} new, {skipped.length} skipped, {errors.length} invalid.
              {errors.length > 0 && ' Correct or remove the invalid lines.'}
            </p>
            <Table
              caption="Preview"
              className="rounded-md border border-line [overflow-wrap:anywhere]"
            >
              <TableHead columns={['Line', 'Monitor']} />
              <tbody>
                {[...errors, ...added, ...skipped].map((line) => (
                  <PreviewLine key={line.line} {...line} />
                ))}
              </tbody>
            </Table>
          </div>
        )}
        <PendingNotice pending={save.data?.pending} />
      </DialogForm>
    </Dialog>
  );
}

function PreviewLine({ line, outcome, definition, error }: ImportedLine): ReactElement {
  return (
    <tr>
      <Td className="w-16 tabular-nums">{line}</Td>
      <Td>
        {definition === null ? (
          <span className="text-critical">{error}</span>
        ) : (
          <>
            {definition.title}{' '}
            <span className="ml-1 text-small text-ink-3">
              {[
                targetText(definition),
                ...(outcome === 'exists' ? ['already exists'] : definition.tags),
              ].join(' · ')}
            </span>
          </>
        )}
      </Td>
    </tr>
  );
}
