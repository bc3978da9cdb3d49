import { Card } from '@/app/_components/ui/card';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import type { MemberEventView } from '@/common/fleet/membership-view';
import { suspicionText } from '@/common/fleet/suspicion-text';

interface MemberEventsProps {
  readonly events: readonly MemberEventView[];
}

/** Membership events observed by peers, including refuted suspicions. */
export function MemberEvents({ events }: MemberEventsProps) {
  if (events.length === 0) return null;
  return (
    <Card flush title="Peer observations" note="newest first">
      <Table
        caption="Membership events reported by peers"
        className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0"
      >
        <TableHead columns={['Time', 'Event', 'Reason', 'Reported by']} />
        <tbody>
          {events.map((event) => (
            <tr key={event.eventId}>
              <RowTh>
                <RelativeTime atMs={event.atMs} />
              </RowTh>
              <Td label="Event">{WORDS[event.change]}</Td>
              <Td label="Reason" className="[overflow-wrap:anywhere] text-ink-2">
                {whyOf(event)}
              </Td>
              <Td label="Reported by" className="[overflow-wrap:anywhere] text-ink-2">
                {event.witnesses.join(', ')}
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
    </Card>
  );
}

const WORDS: Readonly<Record<MemberEventView['change'], string>> = {
  joined: 'joined',
  suspected: 'suspected',
  refuted: 'refuted suspicion',
  died: 'died',
  returned: 'rejoined',
  left: 'left',
  forgotten: 'removed',
  renamed: 'renamed',
  'zone-changed': 'zone changed',
  'relay-changed': 'relay changed',
  'groups-changed': 'groups changed',
  twice: 'duplicate identity',
};

function whyOf({ accusations, detail, names }: MemberEventView): string {
  const why = suspicionText(accusations, (id) => names[id] ?? id.slice(0, 8));
  return why === '' ? detail : why;
}
