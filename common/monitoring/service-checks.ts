const AVAILABILITY_CHECKS: ReadonlySet<string> = new Set([
  'apache.answers',
  'docker.answers',
  'haproxy.answers',
  'memcached.answers',
  'mongodb.availability',
  'mysql.answers',
  'nginx.answers',
  'nut.answers',
  'postfix.running',
  'postgresql.answers',
  'rabbitmq.answers',
  'redis.answers',
  'sshd.listens',
]);

/** The remembered service whose availability a check reports, which an operator can forget. */
export function serviceOfCheck(check: string): string | undefined {
  return AVAILABILITY_CHECKS.has(check) ? check.split('.')[0] : undefined;
}
