import { type Condition, SEVERITIES } from '@/common/alerting/alert';
import { clipped } from '@/common/base/text';
import { hashOfText } from '@/common/node/text-hash';
import { namesText } from '@/common/patching/patch-gaps';
import type { Sql } from '@/server/db/database';
import { storeProblems, storeStatus } from '@/server/metrics/victoria/store-status';
import { findRollbacks } from '@/server/packs/rollouts/rollout-store';
import { revertedChangesOf } from '@/server/packs/rollouts/rollout-view-queries';
import { findBackupProblem } from '@/server/platform/backups/backup-watch';
import { findNodesNamed, placeOf, type WatchedNode } from './node-condition-queries';

/** External monitors resend firing alerts. One not resent within this time expires. */
export const EXTERNAL_ALERT_TTL_MS = 3 * 86_400_000;
/** Distinguishes the alerts of our rule files from those of Alertmanager. */
export const RULE_FINGERPRINT_PREFIX = 'rule:';
/** How long a channel may fail before the others are notified. */
const CHANNEL_FAILURE_MS = 300_000;
/** A rollback is an event, so its alert resolves by itself. */
const ROLLBACK_ALERT_MS = 3_600_000;
const ROLLBACK_CHECK = 'packs.rollback';
const COMPLETE_ROLLBACK = 'complete';
const REMAINING_CHANGES_SHOWN = 5;

/** Conditions without a node: external alerts and failing channels. */
export async function findExternalConditions(
  sql: Sql,
  nowMs: number,
  origin = '',
): Promise<readonly Condition[]> {
  const [notified, failing] = await Promise.all([
    findNotified(sql, nowMs),
    findFailing(sql, nowMs),
  ]);
  return [
    ...notified,
    ...failing,
    ...(await findBackupConditions(sql)),
    ...(await findSampleStoreConditions(sql, nowMs)),
    ...(await findRollbackConditions(sql, nowMs, origin)),
  ];
}

async function findBackupConditions(sql: Sql): Promise<readonly Condition[]> {
  const problem = await findBackupProblem(sql);
  if (problem === null) return [];
  return [{ ...aboutNoNode('external:backup', 'server.backup'), severity: 'warning', ...problem }];
}

async function findSampleStoreConditions(sql: Sql, nowMs: number): Promise<readonly Condition[]> {
  const problems = storeProblems((await storeStatus.find(sql)) ?? {}, nowMs);
  return problems.map(({ name, ...problem }) => ({
    ...aboutNoNode(`external:${name}`, `server.${name}`),
    ...problem,
  }));
}

/** An operator's own rollback alerts only if a change remains on a host. */
async function findRollbackConditions(
  sql: Sql,
  nowMs: number,
  origin: string,
): Promise<readonly Condition[]> {
  const conditions: Condition[] = [];
  for (const rollout of await findRollbacks(sql, nowMs - ROLLBACK_ALERT_MS)) {
    const { scope, revision, reason, nodes, lookedMs } = rollout;
    const left = (await revertedChangesOf(sql, rollout)).filter(({ isLeft }) => isLeft);
    if (left.length === 0 && !nodes.some(({ state }) => state === 'failed')) continue;
    const more = left.slice(REMAINING_CHANGES_SHOWN);
    const lines = [
      `Revision ${revision} of ${scope} was rolled back${left.length > 0 ? ', but some changes remain' : ''}. ${reason}`,
      ...left
        .slice(0, REMAINING_CHANGES_SHOWN)
        .map(({ name, rule, text }) => `${name}: ${rule}: ${clipped(text, 400)}`),
      ...(more.length > 0 ? [`And ${more.length} more on ${namesText(hostsOf(more))}.`] : []),
    ];
    conditions.push({
      ...aboutNoNode(`external:rollback-${scope}-${revision}`, ROLLBACK_CHECK),
      ...(origin !== '' && {
        link: `${origin}/packs/revisions?scope=${encodeURIComponent(scope)}`,
      }),
      severity: 'warning',
      sinceMs: lookedMs,
      text: lines.join('\n'),
      // A host that reports after the first notification causes another.
      variant: left.length > 0 ? hashOfText(hostsOf(left).join()) : COMPLETE_ROLLBACK,
    });
  }
  return conditions;
}

function hostsOf(changes: readonly { readonly name: string }[]): string[] {
  return [...new Set(changes.map(({ name }) => name))].sort();
}

/** Whether it is the alert of a rollback for which no host has reported a remaining change. */
export function isCompleteRollback({ check, variant }: Condition): boolean {
  return check === ROLLBACK_CHECK && variant === COMPLETE_ROLLBACK;
}

interface StoredExternal {
  readonly fingerprint: string;
  readonly name: string;
  readonly severity: string;
  readonly since: Date;
  readonly text: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly link: string;
}

async function findNotified(sql: Sql, nowMs: number): Promise<readonly Condition[]> {
  const { rows } = await sql.query<StoredExternal>(
    `SELECT fingerprint, name, severity, since, text, labels, link FROM "AlertExternal"
     WHERE severity <> 'ok' AND "saidAt" >= $1 AND ("expiresAt" IS NULL OR "expiresAt" > $2)
     ORDER BY fingerprint LIMIT 10000`,
    [new Date(nowMs - EXTERNAL_ALERT_TTL_MS), new Date(nowMs)],
  );
  const nodes = await findHosts(sql, rows);
  return rows.map(({ fingerprint, name, severity, since, text, labels, link }) => ({
    ...aboutNoNode(
      `external:${fingerprint}`,
      isOfRule(fingerprint) ? ruleCheck(name) : `alertmanager.${wordOf(name)}`,
    ),
    ...(nodes.get(hostOf({ fingerprint, labels })) ?? { nodeName: instanceOf(labels) }),
    severity: SEVERITIES.find((one) => one === severity) ?? 'warning',
    sinceMs: since.getTime(),
    text,
    ...(link !== '' && { link }),
  }));
}

/** Maps external hosts to nodes, so that a node's routes, silences and maintenance apply. */
async function findHosts(sql: Sql, alerts: readonly StoredExternal[]) {
  const names = [...new Set(alerts.map(hostOf))].filter(Boolean);
  const nodes = names.length === 0 ? [] : await findNodesNamed(sql, names);
  return new Map(
    names.flatMap((name) => {
      const [node, ...others] = nodes.filter((one) => isNamed(one, name));
      // Skip ambiguous names.
      return node === undefined || others.length > 0 ? [] : [[name, placeOf(node)] as const];
    }),
  );
}

function isNamed({ name, hostname }: WatchedNode, wanted: string): boolean {
  return name.toLowerCase() === wanted || hostname.toLowerCase() === wanted;
}

/** Returns `web-1` for `web-1:9100`. */
function hostOf({ fingerprint, labels }: Pick<StoredExternal, 'fingerprint' | 'labels'>): string {
  // For remote write data, `node` is the name of the token, so `instance` comes first.
  if (isOfRule(fingerprint) && instanceOf(labels) === '') return (labels.node ?? '').toLowerCase();
  return instanceOf(labels).replace(/:\d+$/, '').toLowerCase();
}

function isOfRule(fingerprint: string): boolean {
  return fingerprint.startsWith(RULE_FINGERPRINT_PREFIX);
}

function instanceOf({ instance, host }: StoredExternal['labels']): string {
  return instance ?? host ?? '';
}

/** The check name of a metric rule's alerts, used for routing. */
export function ruleCheck(name: string): string {
  return `rules.${wordOf(name)}`;
}

/** The check name of a channel's failure alert, used for routing. */
export function channelCheck(name: string): string {
  return `channels.${wordOf(name)}`;
}

async function findFailing(sql: Sql, nowMs: number): Promise<readonly Condition[]> {
  const { rows } = await sql.query<{ id: string; name: string; trouble: string; at: Date }>(
    `SELECT id, name, trouble, "troubleAt" AS at FROM "AlertChannel"
     WHERE "isOn" AND "troubleAt" < $1 ORDER BY id`,
    [new Date(nowMs - CHANNEL_FAILURE_MS)],
  );
  return rows.map(({ id, name, trouble, at }) => ({
    ...aboutNoNode(`external:channel-${id}`, channelCheck(name)),
    severity: 'critical',
    sinceMs: at.getTime(),
    text: `delivery to channel “${name}” is failing: ${trouble}`,
  }));
}

export function aboutNoNode(key: string, check: string) {
  const place = { nodeId: null, nodeName: '', zone: '', groups: [] };
  return { key, kind: 'external', ...place, check, isFlapping: false } as const;
}

/** Converts to a valid check name, for matching by routes and silences. */
function wordOf(name: string): string {
  return (
    name
      .trim()
      .replace(/[^\w.-]+/g, '-')
      .slice(0, 100) || 'unnamed'
  );
}
