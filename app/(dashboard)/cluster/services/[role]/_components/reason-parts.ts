/** A segment of a reason. `check` is set if it is a check ID. */
export interface ReasonPart {
  readonly text: string;
  readonly check: boolean;
}

/** Matches the agent's check prefix, `shop.mem is critical: …`. Clauses are separated by `; `. */
const CHECK =
  /(?<=^|; |^the check )[a-z][a-z0-9-]*\.[a-z0-9][\w/.-]*(?= is (?:critical|warning|unknown|stale|pending|not applicable|not for this machine)(?:[:;]|$))/g;

/** Splits an unhealthy role's reason at check IDs. */
export function reasonParts(reason: string): ReasonPart[] {
  const parts: ReasonPart[] = [];
  let end = 0;
  for (const { 0: id, index } of reason.matchAll(CHECK)) {
    if (index > end) parts.push({ text: reason.slice(end, index), check: false });
    parts.push({ text: id, check: true });
    end = index + id.length;
  }
  if (end < reason.length) parts.push({ text: reason.slice(end), check: false });
  return parts;
}
