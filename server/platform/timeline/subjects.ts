/** The subject of entries about member joins, failures and leaves. */
export const CLUSTER_SUBJECT = 'cluster';

/** The subject of a node's edit that changed only its owner or note, and so nothing on the host. */
export const OWNER_SUBJECT = 'owner';

export function groupSubject(group: string): string {
  return `group ${group}`;
}

export function checkSubject(check: string): string {
  return `check ${check}`;
}

/** @param rules the ID of a rule file or a generator */
export function rulesSubject(rules: string): string {
  return `rules ${rules}`;
}

export function incidentSubject(incidentId: string): string {
  return `incident ${incidentId}`;
}

/** A rollout keeps the number of its first revision. */
export function revisionSubject(scope: string, number: number): string {
  return `revision ${number} ${scope}`;
}

/** The subject of "TimelineEntry" aliased as `entry`. Up to version 0.4.0, only the text has it. */
export const SUBJECT_SQL = `COALESCE(CASE
  WHEN entry.subject <> '' THEN entry.subject
  WHEN entry.kind = 'check-state' THEN 'check ' || split_part(entry.text, ' ', 2)
  WHEN entry.kind LIKE 'incident-%' THEN 'incident ' || substring(entry.text FROM 'alert ([0-9]+)')
  WHEN entry.kind = 'configuration-pushed' AND entry."nodeId" IS NULL THEN 'revision ' || COALESCE(
    substring(entry.text FROM '[(]revision ([0-9]+)[)]$') || ' global',
    replace(substring(entry.text FROM '[(]revision ([0-9]+ of [^ ]+)[)]$'), ' of ', ' '),
    replace(substring(entry.text FROM 'revision ([0-9]+ of the packs for [^ ]*[^ :])'), ' of the packs for ', ' '))
  END, '')`;
