import { slugOf } from '@/common/base/slug';
import type { MonitorDefinition } from './monitor';

/** How alerts and notifications name a monitor. */
export interface MonitorLabel {
  readonly name: string;
  readonly title: string;
  /** Without a URL's query string, which may be confidential. For a heartbeat, its schedule. */
  readonly target: string;
}

export function monitorLabel(name: string, definition: MonitorDefinition | null): MonitorLabel {
  const target = definition === null ? '' : targetOf(definition);
  return {
    name,
    title: definition?.title || name,
    target: (definition?.type === 'http' ? target.replace(/[?#].*/, '') : target).slice(0, 300),
  };
}

export function targetOf(definition: MonitorDefinition): string {
  if (definition.type !== 'heartbeat') return definition.target;
  const { period, schedule, timezone } = definition;
  return period === undefined ? `${schedule} (${timezone})` : `every ${period}`;
}

/** The default title: the target without its scheme and query string. */
export function titleOfTarget(target: string): string {
  return target
    .trim()
    .replace(/^\w+:\/\/|\/?(?:\?.*)?$/g, '')
    .slice(0, 200);
}

/** A file name for a new monitor. */
export function suggestedName({
  type,
  title,
  target = '',
}: {
  type: string;
  title: string;
  target?: string;
}): string {
  return slugOf(title) || slugOf(titleOfTarget(target)) || type;
}
