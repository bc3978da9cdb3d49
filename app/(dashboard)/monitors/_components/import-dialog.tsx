'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { type FormEvent, type ReactElement, useState } from 'react';
import { PendingNotice } from '@/app/_components/pending-notice';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { FormError } from '@/app/_components/ui/form-error';
import { TextArea } from '@/app/_components/ui/text-area';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';
import { explainAllocation, importText, requireImportSize } from '@/common/monitoring/import-file';
import type { MonitorImport } from '@/common/monitoring/monitor-view';
import { ImportPreview } from './import-preview';

const EXAMPLE = `https://shop.example/health name="Shop" tags=production contains=ok
db.example:5432
tls mail.example:993
ping gateway.example interval=30s`;

export function ImportDialog({ onClose }: { onClose: () => void }): ReactElement {
  const { monitors } = useTRPC();
  const cache = useQueryClient();
  const [text, setText] = useState('');
  /** An export holds passwords, so it is not shown. */
  const [isExport, setIsExport] = useState(false);
  const preview = useMutation(monitors.import.mutationOptions());
  const save = useMutation(
    monitors.import.mutationOptions({
      async onSuccess({ pending }) {
        await cache.invalidateQueries();
        if (pending === '') onClose();
      },
    }),
  );
  const load = useMutation({
    async mutationFn(file: File) {
      requireImportSize(file.size, file.name);
      const content = await file
        .arrayBuffer()
        .catch((error) => explainAllocation(error, file.name));
      return importText(new Uint8Array(content), file.name);
    },
    onSuccess(loaded) {
      const isJson = /^\s*(?:\{|\[\s*\{)/.test(loaded);
      change(loaded, isJson);
      if (isJson) preview.mutate({ text: loaded, dryRun: true });
    },
  });
  const action = preview.data && actionOf(preview.data);

  function change(next: string, isHidden = false): void {
    setText(next);
    setIsExport(isHidden);
    preview.reset();
    save.reset();
  }

  function choose(file: File | undefined): void {
    change('');
    if (file === undefined) load.reset();
    else load.mutate(file);
  }

  function submit(event: FormEvent): void {
    event.preventDefault();
    (action ? save : preview).mutate({ text, dryRun: !action });
  }

  return (
    <Dialog title="Import monitors" onClose={onClose} className="sm:max-w-3xl">
      <DialogForm
        onSubmit={submit}
        does={action ?? 'Preview'}
        saving={action ? save : preview}
        disabled={save.isSuccess || load.isPending}
        onCancel={onClose}
      >
        {!isExport && (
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
            onChange={({ target }) => {
              load.reset();
              change(target.value);
            }}
          />
        )}
        <div>
          <input
            type="file"
            aria-label="File"
            disabled={load.isPending}
            className="max-w-full text-ink-2 file:mr-3 file:h-8 file:rounded-md file:border file:border-line-strong file:px-3 file:text-ink"
            onChange={({ target }) => choose(target.files?.[0])}
          />
          <p className="mt-1 text-small text-ink-3">
            {load.isPending
              ? 'Reading the file…'
              : 'CSV, Uptime Kuma’s kuma.db or JSON backup, or the JSON of Healthchecks’ API.'}
          </p>
        </div>
        <FormError>{load.error?.message}</FormError>
        {preview.data !== undefined && <ImportPreview result={preview.data} />}
        <PendingNotice pending={save.data?.pending} />
      </DialogForm>
    </Dialog>
  );
}

/** The label of the button that imports; undefined if there is nothing to import. */
function actionOf({ lines, channels = [] }: MonitorImport): string | undefined {
  if (lines.some(({ outcome }) => outcome === 'error')) return undefined;
  const added = Object.entries({ monitor: lines, channel: channels }).flatMap(([noun, rows]) => {
    const { length } = rows.filter(({ outcome }) => outcome === 'add');
    return length === 0 ? [] : formatPlural(length, noun);
  });
  if (added.length > 0) return `Add ${added.join(' and ')}`;
  return channels.some(({ routed }) => routed > 0) ? 'Add routes' : undefined;
}
