'use client';
import { useMutation } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { type FormEvent, useState } from 'react';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { TextArea } from '@/app/_components/ui/text-area';
import { useTRPC } from '@/app/_lib/trpc';

interface DashboardEditorProps {
  readonly name: string;
  readonly text: string;
  readonly onClose: () => void;
}

/** Edits a dashboard file. Errors show line numbers and preserve the draft. */
export function DashboardEditor({ name, text: first, onClose }: DashboardEditorProps) {
  const trpc = useTRPC();
  const router = useRouter();

  const [text, setText] = useState(first);
  const save = useMutation(
    trpc.dashboards.save.mutationOptions({
      onSuccess() {
        onClose();

        router.refresh();
      },
    }),
  );

  function submit(event: FormEvent) {
    event.preventDefault();
    save.mutate({ name, text });
  }

  return (
    <Dialog title={`Edit dashboard ${name}`} onClose={onClose} className="sm:max-w-3xl">
      <DialogForm
        onSubmit={submit}
        noValidate
        does="Save"
        saving={{ isPending: save.isPending, error: null }}
        onCancel={onClose}
      >
        <TextArea
          label="File"
          name="text"
          rows={18}
          spellCheck={false}
          className="font-mono text-small leading-5"
          value={text}
          onChange={({ target }) => setText(target.value)}
          error={save.error?.message}
          hint="Same YAML format as pack dashboards. Stored under dashboards/ in the server data directory."
        />
      </DialogForm>
    </Dialog>
  );
}
