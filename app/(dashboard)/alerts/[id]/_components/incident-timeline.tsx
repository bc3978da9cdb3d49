'use client';
import { useMutation } from '@tanstack/react-query';
import {
  BellRing,
  CircleCheck,
  CircleDot,
  type LucideIcon,
  MessageSquare,
  Siren,
  Undo2,
  UserCheck,
} from 'lucide-react';
import { type FormEvent, useState } from 'react';
import { DeliveryLine } from '@/app/_components/delivery-line';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { FormError } from '@/app/_components/ui/form-error';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { TextArea } from '@/app/_components/ui/text-area';
import { useTRPC } from '@/app/_lib/trpc';
import type { IncidentDetail, IncidentEvent } from '@/common/alerting/incident';
import { eventText, timelineOf } from './prepare-incident';

interface IncidentTimelineProps {
  readonly incident: IncidentDetail;
  readonly mayAct: boolean;
}

/** An incident's events, deliveries and notes. */
export function IncidentTimeline({ incident, mayAct }: IncidentTimelineProps) {
  const lines = timelineOf(incident.events, incident.deliveries);
  return (
    <Card flush title="Activity" note="newest first">
      {mayAct && <NoteForm id={incident.id} />}
      <ol className="py-1.5">
        {lines.map((line) =>
          line.is === 'event' ? (
            <EventLine key={`event ${line.event.id}`} event={line.event} title={incident.title} />
          ) : (
            <DeliveryLine key={`delivery ${line.delivery.id}`} delivery={line.delivery} />
          ),
        )}
      </ol>
    </Card>
  );
}

const ICONS: Readonly<Record<IncidentEvent['kind'], LucideIcon>> = {
  opened: Siren,
  changed: CircleDot,
  told: BellRing,
  acknowledged: UserCheck,
  released: Undo2,
  note: MessageSquare,
  closed: CircleCheck,
};

function EventLine({ event, title }: { readonly event: IncidentEvent; readonly title: string }) {
  const { kind, actor, atMs } = event;
  const text = eventText(event, title);
  const Icon = ICONS[kind];
  return (
    <li className="flex items-start gap-2.5 px-4 py-1.5">
      <Icon aria-hidden className="mt-0.5 size-4 shrink-0 text-ink-3" strokeWidth={1.75} />
      <p className="min-w-0 flex-1 whitespace-pre-line [overflow-wrap:anywhere]">
        {actor !== 'server' && <span className="font-medium">{actor} </span>}
        {kind === 'acknowledged' && (
          <span className="text-ink-2">acknowledged{text !== '' && ': '}</span>
        )}
        <span className={kind === 'note' ? '' : 'text-ink-2'}>{text}</span>
      </p>
      <RelativeTime atMs={atMs} className="shrink-0 text-small leading-5 text-ink-3" />
    </li>
  );
}

/** Adds a note. The draft is kept until the server saves it. */
function NoteForm({ id }: { readonly id: string }) {
  const trpc = useTRPC();
  const [text, setText] = useState('');
  const note = useMutation(trpc.alerts.note.mutationOptions({ onSuccess: () => setText('') }));
  const isEmpty = text.trim() === '';

  function submit(event: FormEvent) {
    event.preventDefault();
    if (!isEmpty) note.mutate({ id, text });
  }

  return (
    <form onSubmit={submit} className="flex flex-col gap-2 border-b border-line p-3">
      <TextArea
        label="Note"
        name="note"
        isLabelHidden
        placeholder="Add a note for your team"
        maxLength={4_096}
        rows={isEmpty ? 1 : 3}
        value={text}
        onChange={({ target }) => setText(target.value)}
      />
      <FormError>{note.error?.message}</FormError>
      {!isEmpty && (
        <div className="flex justify-end">
          <Button type="submit" busy={note.isPending}>
            Add note
          </Button>
        </div>
      )}
    </form>
  );
}
