import type { MessageChange, MessageIncident } from '../../alert-message';
import { cleanText } from './marked-text';

/** Of owners, and of notes. The alert's page has the rest. */
const LINES_MAX = 3;
const NAMES_MAX = 3;

/**
 * `Owner of web-1, web-2: Shop team` and `Note on web-1: …`, for the nodes with a firing problem.
 * Nodes with the same text share a line.
 */
export function ownerLines({ changes }: MessageIncident): string[] {
  const firing = changes.filter(({ to, isGone }) => to !== 'ok' && !isGone);
  return [...linesOf(firing, 'nodeOwner', 'Owner of'), ...linesOf(firing, 'nodeNote', 'Note on')];
}

function linesOf(
  changes: readonly MessageChange[],
  field: 'nodeOwner' | 'nodeNote',
  label: string,
): string[] {
  const namesByText = new Map<string, Set<string>>();
  for (const { [field]: text, nodeName } of changes) {
    if (text) namesByText.set(text, (namesByText.get(text) ?? new Set<string>()).add(nodeName));
  }
  return [...namesByText].slice(0, LINES_MAX).map(([text, names]) => {
    const more = names.size > NAMES_MAX ? ` and ${names.size - NAMES_MAX} more` : '';
    return cleanText(`${label} ${[...names].slice(0, NAMES_MAX).join(', ')}${more}: ${text}`);
  });
}
