'use client';
import { useQuery } from '@tanstack/react-query';
import dynamic from 'next/dynamic';
import Link from 'next/link';
import type { ReactElement, ReactNode } from 'react';
import { Card } from '@/app/_components/ui/card';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { shownNowMs } from '@/app/_lib/now';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import type {
  DriftedRule,
  IncidentDetail,
  IncidentMember,
  RelatedChange,
} from '@/common/alerting/incident';
import { checkOf } from '@/common/alerting/problem-sources';
import { formatCount, formatExact, formatPlural } from '@/common/base/format';
import { type HostChange, RECORDING_DELAY_MS } from '@/common/fleet/host-difference';
import { EventIcon } from '../../../_components/event-icon';
import { EventText } from '../../../_components/event-text';
import { RuleLink } from '../../../compliance/_components/rule-link';
import {
  type Cause,
  causesOf,
  changeText,
  distanceText,
  startOf,
  subjectText,
} from './prepare-cause';
import { UnitCause } from './unit-cause';

const RevisionDiff = dynamic(() => import('./revision-diff').then((one) => one.RevisionDiff), {
  ssr: false,
});

const FixRule = dynamic(() => import('./fix-rule').then((one) => one.FixRule), { ssr: false });

const REFRESH_MS = 15_000;
const CAUSES_SHOWN = 3;
const CHANGES_SHOWN = 6;

interface LikelyCauseProps {
  readonly incident: Pick<
    IncidentDetail,
    'related' | 'driftedRules' | 'stoppedUnits' | 'startMs' | 'subjects'
  >;
  readonly member: IncidentMember | undefined;
  /** The node whose own changes are listed. */
  readonly node: { readonly id: string; readonly name: string } | undefined;
}

/** An alert's stopped units, and what changed in the 30 minutes before it, most likely first, with its diff. */
export function LikelyCause(props: LikelyCauseProps): ReactElement | null {
  // A rollback's own text names the revision and the check that stopped it.
  return props.member?.check === checkOf('rollback') ? null : <Causes {...props} />;
}

function Causes({ incident, member, node }: LikelyCauseProps): ReactElement {
  const startMs = startOf(incident, member);
  const paused = usePausedAtMs() !== null;
  const { data, error, isLoading } = useQuery(
    useTRPC().history.changesBefore.queryOptions(
      { nodeId: node?.id ?? '', atMs: startMs },
      {
        enabled: node !== undefined,
        refetchInterval: () => !paused && shownNowMs() < startMs + RECORDING_DELAY_MS && REFRESH_MS,
      },
    ),
  );
  const { likely, others } = causesOf(
    incident.related,
    data?.changes ?? [],
    { check: null, ...member, startMs },
    incident.driftedRules,
  );
  const line = (cause: Cause, isFirst: boolean): ReactElement => {
    if (cause.is === 'host')
      return <HostLine key={cause.atMs} {...cause} startMs={startMs} node={node} />;
    if (cause.is === 'rule') {
      const { nodeId, rules, rule } = cause.drift;
      return <RuleLine key={`${nodeId} ${rules} ${rule}`} drift={cause.drift} startMs={startMs} />;
    }
    return (
      <EventLine key={cause.event.id} event={cause.event} startMs={startMs} showsDiff={isFirst} />
    );
  };
  const folded = [
    ...likely.slice(CAUSES_SHOWN),
    ...others.map((event): Cause => ({ is: 'event', atMs: event.atMs, event })),
  ];
  return (
    <Card flush title="Likely cause">
      {incident.stoppedUnits?.map((one) => (
        <UnitCause key={`${one.nodeId} ${one.unit}`} unit={one} />
      ))}
      {error !== null && (
        <p className="px-4 pt-3 text-critical">
          Failed to load the node’s changes: {error.message}
        </p>
      )}
      {likely.length === 0 ? (
        <p className="px-4 py-3 text-ink-2">{isLoading ? 'Loading…' : nothingText(member)}</p>
      ) : (
        <>
          <p className="px-4 pt-3 text-small text-ink-3">
            These changes came shortly before the alert. They may be unrelated.
          </p>
          <ol className="py-1.5">
            {likely.slice(0, CAUSES_SHOWN).map((cause, index) => line(cause, index === 0))}
          </ol>
        </>
      )}
      {folded.length > 0 && (
        <Disclosure
          summary={formatPlural(folded.length, 'other event')}
          className="border-t border-line [&>summary]:px-4 [&>summary]:font-normal [&>summary]:text-ink-2"
        >
          <ol className="pb-1.5">{folded.map((cause) => line(cause, false))}</ol>
        </Disclosure>
      )}
    </Card>
  );
}

function nothingText(member: IncidentMember | undefined): string {
  return member?.isNodeRemoved
    ? `${member.nodeName} was removed, and its history with it.`
    : 'No change was recorded in the 30 minutes before the alert.';
}

interface LineProps {
  readonly kind: RelatedChange['kind'];
  readonly atMs: number;
  readonly distance: string;
  readonly children: ReactNode;
  readonly below?: ReactNode;
}

function Line({ kind, atMs, distance, children, below }: LineProps): ReactElement {
  return (
    <li className="grid grid-cols-[auto_minmax(0,1fr)_auto] items-start gap-x-2.5 px-4 py-1.5 [overflow-wrap:anywhere]">
      <EventIcon kind={kind} />
      <div>{children}</div>
      <time
        dateTime={new Date(atMs).toISOString()}
        title={formatExact(atMs)}
        suppressHydrationWarning
        className="text-small leading-5 text-ink-3"
      >
        {distance}
      </time>
      {below && <div className="col-span-2 col-start-2 min-w-0">{below}</div>}
    </li>
  );
}

interface EventLineProps {
  readonly event: RelatedChange;
  readonly startMs: number;
  readonly showsDiff: boolean;
}

function EventLine({ event, startMs, showsDiff }: EventLineProps): ReactElement {
  const { kind, atMs, actor, revision } = event;
  const mayRead = useMayEdit();
  return (
    <Line
      kind={kind}
      atMs={atMs}
      distance={distanceText(atMs - startMs)}
      below={revision && mayRead && <RevisionDiff revision={revision} startsOpen={showsDiff} />}
    >
      <EventText event={event} />
      {actor !== 'agent' && actor !== 'server' && <span className="text-ink-3"> · by {actor}</span>}
    </Line>
  );
}

interface RuleLineProps {
  readonly drift: DriftedRule;
  readonly startMs: number;
}

function RuleLine({ drift, startMs }: RuleLineProps): ReactElement {
  const { nodeName, rules, rule, title, atMs, text, isFailing } = drift;
  const mayFix = useMayEdit();
  return (
    <Line
      kind="rule-state"
      atMs={atMs}
      distance={atMs > startMs ? 'around the start' : distanceText(atMs - startMs)}
      below={mayFix && <FixRule drift={drift} />}
    >
      <p>
        {nodeName} drifted from the rule{' '}
        <RuleLink rules={rules} rule={rule} title={title} className="font-medium text-accent" />
        {!isFailing && <span className="text-ink-3"> · no longer failing</span>}
      </p>
      <p className="text-ink-2">{text}</p>
    </Line>
  );
}

interface HostLineProps extends Pick<LikelyCauseProps, 'node'> {
  readonly atMs: number;
  readonly startMs: number;
  readonly changes: readonly HostChange[];
}

function HostLine({ atMs, startMs, changes, node }: HostLineProps): ReactElement {
  const id = node?.id ?? '';
  const times = { leftAt: String(atMs - 1), rightAt: String(atMs + RECORDING_DELAY_MS) };
  const more = changes.length - CHANGES_SHOWN;
  return (
    // A change is recorded with a delay, so one that was seen after the start may precede it.
    <Line
      kind="node-edited"
      atMs={atMs}
      distance={atMs > startMs ? 'around the start' : distanceText(atMs - startMs)}
    >
      <ul>
        {changes.slice(0, CHANGES_SHOWN).map((change) => (
          <li key={subjectText(change)} className="first-letter:uppercase">
            {subjectText(change)}: <span className="text-ink-2">{changeText(change)}</span>
          </li>
        ))}
      </ul>
      <Link
        href={`/history?view=compare&${new URLSearchParams({ left: id, right: id, ...times })}`}
        prefetch={false}
        className="text-small text-ink-3 underline"
      >
        {more > 0 ? `${formatCount(more)} more on` : 'Changed on'} {node?.name}
      </Link>
    </Line>
  );
}
