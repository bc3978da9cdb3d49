'use client';
import { useMutation } from '@tanstack/react-query';
import { Download } from 'lucide-react';
import { type FormEvent, type ReactElement, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import { localText, readLocalTime, zoneName } from '@/app/_lib/local-time';
import { saveFile } from '@/app/_lib/save-file';
import { useTRPCClient } from '@/app/_lib/trpc';
import { collectEvidence } from '@/common/compliance/evidence';
import type { EvidenceFormat } from '@/common/compliance/export/evidence-formats';
import { GroupSelect } from './group-select';

const FORMATS = [
  { value: 'html', label: 'Printable report (HTML)' },
  { value: 'csv', label: 'Spreadsheet (CSV)' },
  { value: 'json', label: 'JSON' },
] as const;

const TYPES: Readonly<Record<EvidenceFormat, string>> = {
  html: 'text/html',
  csv: 'text/csv',
  json: 'application/json',
};

const WHEN = [
  { value: 'now', label: 'Now' },
  { value: 'past', label: 'A past date' },
] as const;

/** What the page shows, which the dialog starts with. */
interface ExportProps {
  readonly group?: string;
  readonly atMs?: number;
}

export function ExportButton(props: ExportProps): ReactElement {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button icon={Download} className="print:hidden" onClick={() => setOpen(true)}>
        Export evidence
      </Button>
      {isOpen && <ExportDialog {...props} onClose={() => setOpen(false)} />}
    </>
  );
}

function ExportDialog({ onClose, ...shown }: ExportProps & { readonly onClose: () => void }) {
  const api = useTRPCClient();
  const [format, setFormat] = useState<EvidenceFormat>('html');
  const [group, setGroup] = useState(shown.group ?? '');
  const [when, setWhen] = useState<'now' | 'past'>(shown.atMs === undefined ? 'now' : 'past');
  const [time, setTime] = useState(shown.atMs === undefined ? '' : localText(shown.atMs));
  const saving = useMutation({
    async mutationFn() {
      const past = when === 'past' ? readLocalTime(time) : undefined;
      if (past?.problem !== undefined) throw new Error(past.problem);
      const evidence = await collectEvidence({ atMs: past?.atMs, group }, (query) =>
        api.compliance.evidence.query(query),
      );
      const { evidenceText } = await import('@/common/compliance/export/evidence-formats');
      const stamp = new Date(evidence.atMs).toISOString().slice(0, 16).replace(':', '');
      saveFile(`compliance-${stamp}Z.${format}`, evidenceText(evidence, format), TYPES[format]);
    },
    onSuccess: onClose,
  });

  function submit(event: FormEvent): void {
    event.preventDefault();
    saving.mutate();
  }

  return (
    <Dialog title="Export evidence" onClose={onClose}>
      <DialogForm onSubmit={submit} does="Download" saving={saving} onCancel={onClose}>
        <p className="text-ink-2">
          Every rule’s result on every node, with evidence, waivers and missing reports.
        </p>
        <SelectField label="Format" options={FORMATS} value={format} onChange={setFormat} />
        <GroupSelect value={group} onChange={setGroup} />
        <SelectField label="As of" options={WHEN} value={when} onChange={setWhen} />
        {when === 'past' && (
          <TextField
            label="Date and time"
            name="at"
            type="datetime-local"
            step={shown.atMs === undefined ? 60 : 1}
            required
            value={time}
            hint={`In ${zoneName()}. Results are stored for 400 days, and their evidence for 90.`}
            onChange={({ target }) => setTime(target.value)}
          />
        )}
      </DialogForm>
    </Dialog>
  );
}
