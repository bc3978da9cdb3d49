import { digestOf } from '@/common/base/digest';
import { STARVED_COLLECTORS } from '@/common/fleet/collector';
import type { Condition } from '../alert';
import { failedCollectorOf } from '../condition-meaning';

/**
 * Grouping keys, most specific first: a failing dependency (`needs:db.main`), the condition's own
 * causes, then the check. Nodes group by zone and external alerts by name, unless they name a cause. An item groups only with
 * the same item on other nodes, so that it has its own acknowledgement.
 * @param needed the failing role that explains it, or null
 */
export function causesOf(condition: Condition, needed: string | null): readonly string[] {
  const { kind, zone, check, key, item, nodeId, causes = [] } = condition;
  if (kind !== 'check' && causes.length > 0) return causes;
  if (kind !== 'check') return [`${kind}:${kind === 'node' ? zone : (check ?? key)}`];
  // An inhibited problem must not page the responders for the same check elsewhere.
  if (needed !== null) return [`needs:${needed}`];
  const collector = failedCollectorOf(condition);
  if (collector !== undefined) return [`collector:${collector}@${nodeId}`];
  // A set-up task can stay open for good, so it must not keep a failure's incident open.
  if (condition.neverWorked) return [`setup:${check}`];
  return item === undefined ? [...causes, `check:${check}`] : [`item:${check}@${digestOf(item)}`];
}

export function isCollectorCause(cause: string): boolean {
  return cause.startsWith('collector:');
}

export function isItemCause(cause: string): boolean {
  return cause.startsWith('item:');
}

/** The grouping key of many items of one check that fail together. */
export function burstCause({ check }: Condition): string {
  return `item:${check}`;
}

/** Serialises causes for an incident. External alert names may contain spaces. */
export function joinCauses(causes: readonly string[]): string {
  return causes.join(' ');
}

export function splitCauses(cause: string): readonly string[] {
  return /^(node|external):/.test(cause) ? [cause] : cause.split(' ');
}

/** Node changes that group subsequent problems into one incident. */
export const CHANGE_LABELS = {
  'agent-started': 'their agents had just started',
  'clock-jumped': 'their clocks had just jumped',
  'desired-state-applied': 'their settings had just changed',
} as const;

const CHANGE_STEP_MS = 300_000;

/**
 * Grouping keys for a node change. Changes of the same kind always share a key within five minutes
 * of each other, and never at ten minutes or more.
 */
export function changeCauses(kind: string, atMs: number): readonly string[] {
  const step = Math.floor(atMs / CHANGE_STEP_MS);
  // Windows overlap by half so that changes on either side of a boundary are still grouped.
  return [step, step + 1].map((span) => `change:${kind}@${span}`);
}

function collectorText(name: string): string {
  return name === STARVED_COLLECTORS
    ? 'their agent gets too little CPU time'
    : `they read the collector ${name}`;
}

/** Describes what an incident's checks may have in common; empty if grouped by check. */
export function sharedText(cause: string): readonly string[] {
  const shared = splitCauses(cause).flatMap((one) => {
    const [, kind, name = ''] = /^(needs|role|change|collector):([^@]+)/.exec(one) ?? [];
    if (kind === 'needs') return [`they depend on ${name}`];
    if (kind === 'collector') return [collectorText(name)];
    if (kind === 'role') return [`they belong to ${name}`];
    const words = Object.entries(CHANGE_LABELS).find(([change]) => change === name)?.[1];
    return kind === 'change' && words !== undefined ? [words] : [];
  });
  return [...new Set(shared)];
}
