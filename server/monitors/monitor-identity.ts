import { monitorLabel } from '@/common/monitoring/monitor-label';
import { monitorNameOf } from '@/common/monitoring/monitor-path';
import { hashOfText } from '@/common/node/text-hash';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import type { PackFileChange } from '@/common/packs/pack-revision';
import type { DeployedMonitor } from './deployed-monitors';
import type { RemovedMonitor } from './removed-monitor-store';

const NEW_MARK = '# New monitor';

/** Whether the file says that it does not continue a removed monitor of the same name. */
export function isMarkedNew(text: string): boolean {
  return text.trimStart().startsWith(NEW_MARK);
}

/**
 * The removed monitor that a deployed file continues: one that had exactly this file, or else one
 * with the same title and target.
 * @param removed most recently removed first
 * @param isRunning a monitor of this name exists, so another file is just an edit of it
 */
export function findContinued(
  { name, sha256, definition, isNew }: DeployedMonitor,
  removed: readonly RemovedMonitor[],
  isRunning: boolean,
): RemovedMonitor | undefined {
  const named = removed.filter((one) => one.name === name);
  const exact = named.find(({ versions }) => versions.includes(sha256));
  if (exact !== undefined || isRunning || isNew) return exact;
  const { title, target } = monitorLabel(name, definition);
  return named.find(({ about }) => about?.title === title && about.target === target);
}

/**
 * Marks a form's file if it could be taken for a removed monitor. Creating a monitor again is how
 * a leaked heartbeat URL is replaced.
 */
export function distinctFromRemoved(
  change: PackFileChange,
  files: PackTexts,
  removed: readonly RemovedMonitor[],
  nowMs: number,
): PackFileChange {
  const { path, text } = change;
  const named = removed.filter(({ name }) => name === monitorNameOf(path));
  if (text === null || named.length === 0 || text === files.get(path)) return change;
  const sha256 = hashOfText(text);
  if (files.has(path) && !named.some(({ versions }) => versions.includes(sha256))) return change;
  return { path, text: `${NEW_MARK}, saved at ${new Date(nowMs).toISOString()}\n${text}` };
}
