import { type Condition, SEVERITIES } from '@/common/alerting/alert';
import { checkOf, checkWord, externalSubject } from '@/common/alerting/problem-sources';
import type { Sql } from '@/server/db/database';
import {
  findNodesNamed,
  placeOf,
  type WatchedNode,
} from '@/server/monitoring/watched-node-queries';
import type { ProblemSource } from '@/server/platform/problem-source';

/** External monitors resend firing alerts. One not resent within this time expires. */
export const EXTERNAL_ALERT_TTL_MS = 3 * 86_400_000;
/** Distinguishes the alerts of our rule files from those of Alertmanager. */
export const RULE_FINGERPRINT_PREFIX = 'rule:';

type Labels = Readonly<Record<string, string>>;

/**
 * The problems of a source that stores Prometheus alerts in `AlertExternal`.
 * @param hostOf the lower-case name of the host that an alert concerns, or ''
 */
export function storedAlertSource(
  name: 'alertmanager' | 'metric-rule',
  hostOf: (labels: Labels) => string = instanceHost,
): ProblemSource {
  return {
    name,
    async list({ sql, nowMs }) {
      const rows = await findFiring(sql, name === 'metric-rule', nowMs);
      const nodes = await findHosts(
        sql,
        rows.map(({ labels }) => hostOf(labels)),
      );
      return rows.map(
        ({ fingerprint, severity, since, text, labels, link, ...row }): Condition => ({
          ...externalSubject(fingerprint, checkOf(name, checkWord(row.name))),
          ...(nodes.get(hostOf(labels)) ?? { nodeName: instanceOf(labels) }),
          severity: SEVERITIES.find((one) => one === severity) ?? 'warning',
          sinceMs: since.getTime(),
          title: [row.name, text.trim()].filter(Boolean).join(': '),
          text,
          ...(link !== '' && { link }),
        }),
      );
    },
    async recovery({ key }, { sql }) {
      const { rows } = await sql.query(
        `SELECT FROM "AlertExternal" WHERE fingerprint = $1 AND severity = 'ok'`,
        [key.slice(externalSubject('', '').key.length)],
      );
      return rows.length > 0 ? { text: 'the alert is no longer firing' } : undefined;
    },
  };
}

interface StoredExternal {
  readonly fingerprint: string;
  readonly name: string;
  readonly severity: string;
  readonly since: Date;
  readonly text: string;
  readonly labels: Labels;
  readonly link: string;
}

async function findFiring(
  sql: Sql,
  isOfRule: boolean,
  nowMs: number,
): Promise<readonly StoredExternal[]> {
  const { rows } = await sql.query<StoredExternal>(
    `SELECT fingerprint, name, severity, since, text, labels, link FROM "AlertExternal"
     WHERE severity <> 'ok' AND "saidAt" >= $1 AND ("expiresAt" IS NULL OR "expiresAt" > $2)
       AND starts_with(fingerprint, $3) = $4
     ORDER BY fingerprint LIMIT 10000`,
    [new Date(nowMs - EXTERNAL_ALERT_TTL_MS), new Date(nowMs), RULE_FINGERPRINT_PREFIX, isOfRule],
  );
  return rows;
}

/** Maps external hosts to nodes, so that a node's routes, silences and maintenance apply. */
async function findHosts(sql: Sql, hosts: readonly string[]) {
  const names = [...new Set(hosts)].filter(Boolean);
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
export function instanceHost(labels: Labels): string {
  return instanceOf(labels).replace(/:\d+$/, '').toLowerCase();
}

function instanceOf({ instance, host }: Labels): string {
  return instance ?? host ?? '';
}
