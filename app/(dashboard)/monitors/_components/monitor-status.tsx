import { Status } from '@/app/_components/ui/status';
import type { CheckState } from '@/common/base/check-state';
import { formatMs } from '@/common/base/format';
import { HEALTH_STATES, lookOf } from '@/common/base/health';
import type { MonitorResult, MonitorRow } from '@/common/monitoring/monitor-view';
import { shownMonitorState } from '@/common/monitoring/shown-monitor-state';

const WORDS: Readonly<Partial<Record<CheckState, string>>> = { ok: 'Up', critical: 'Down' };

export function stateWord(state: CheckState): string {
  return WORDS[state] ?? HEALTH_STATES[state].word;
}

export function StateLabel({ state }: { state: CheckState }) {
  return <Status kind={HEALTH_STATES[state].kind} word={stateWord(state)} />;
}

export function MonitorState({ monitor }: { monitor: MonitorRow }) {
  const state = shownMonitorState(monitor);
  if (state === 'paused') return <Status kind="revoked" word="Paused" />;
  const handling = state === 'unreachable' ? state : monitor.handling;
  if (state === 'unreachable' || handling)
    return <Status {...lookOf({ state: monitor.status?.state ?? 'unknown', handling })} />;
  if (state === 'flapping') return <Status kind="warning" word="Flapping" />;
  if (state === 'retrying') return <Status kind="warning" word="Retrying" />;
  return <StateLabel state={state} />;
}

/** Results per probing node. */
export function ProbeResults({ result }: { result: MonitorResult }) {
  const rows = result.nodes.length > 0 ? result.nodes : [{ ...result, node: '' }];
  return (
    <ul className="flex flex-col gap-1.5">
      {rows.map(({ node, state, output, latencyMs }) => (
        <li key={node} className="flex flex-wrap items-center gap-x-3 [overflow-wrap:anywhere]">
          <StateLabel state={state} />
          <span className="min-w-0">{output}</span>
          <span className="text-small text-ink-3">
            {[latencyMs !== null && formatMs(latencyMs), node && `(from ${node})`]
              .filter(Boolean)
              .join(' ')}
          </span>
        </li>
      ))}
    </ul>
  );
}
