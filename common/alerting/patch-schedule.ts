import type { Condition } from './alert';

/** Followed by its number, the check of a patch schedule whose last run was incomplete. */
export const PATCH_SCHEDULE_CHECK = 'patch.schedule-';

/** It lasts until the next window, which may be weeks away, so it sends no reminders. */
export function isIncompleteSchedule({ kind, check }: Condition): boolean {
  return kind === 'external' && check?.startsWith(PATCH_SCHEDULE_CHECK) === true;
}
