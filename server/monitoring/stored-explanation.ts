import { type Json, parseJson } from '@/common/base/json';
import { storableJson } from '@/server/fleet/nodes/node-facts';

/** Deeper than any expression. PostgreSQL parses JSON recursively. */
const DEPTH_MAX = 200;

/** Sanitises an agent's explanation for storage; null if it is invalid. */
export function storedExplanation(json: string): Json {
  if (json === '' || depthOf(json) > DEPTH_MAX) return null;
  const stored = storableJson(json);
  const parsed = stored === undefined ? undefined : parseJson(stored);
  return Array.isArray(parsed) ? (parsed as readonly Json[]) : null;
}

/** The maximum nesting depth, ignoring brackets in strings. */
function depthOf(json: string): number {
  let depth = 0;
  let deepest = 0;
  let isInString = false;
  for (const character of json.replace(/\\./gs, '')) {
    if (character === '"') isInString = !isInString;
    if (isInString) continue;
    if (character === '[' || character === '{') depth += 1;
    else if (character === ']' || character === '}') depth -= 1;
    deepest = Math.max(deepest, depth);
  }
  return deepest;
}
