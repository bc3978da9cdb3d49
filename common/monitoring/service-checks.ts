/** The check of each service's availability, with its systemd units. */
const AVAILABILITY_CHECKS: ReadonlyMap<string, readonly string[]> = new Map([
  ['apache.answers', ['apache2', 'httpd']],
  ['docker.answers', ['docker']],
  ['haproxy.answers', ['haproxy']],
  ['memcached.answers', ['memcached']],
  ['mongodb.availability', ['mongod', 'mongodb']],
  ['mysql.answers', ['mariadb', 'mysql', 'mysqld']],
  ['nginx.answers', ['nginx']],
  ['nut.answers', ['nut-server']],
  ['postfix.running', ['postfix']],
  ['postgresql.answers', ['postgresql']],
  ['proxmox.availability', ['pveproxy']],
  ['rabbitmq.answers', ['rabbitmq-server']],
  ['redis.answers', ['redis-server', 'redis', 'valkey-server', 'valkey']],
  ['sshd.listens', ['ssh', 'sshd']],
]);

/** The remembered service whose availability a check reports, which an operator can forget. */
export function serviceOfCheck(check: string): string | undefined {
  return AVAILABILITY_CHECKS.has(check) ? check.split('.')[0] : undefined;
}

/** Also matches instances and versions: `postgresql@15-main.service`, `postgresql-16.service`. */
export function isUnitOfCheck(unit: string, check: string): boolean {
  const name = /^(.+?)(?:@.*|-\d+)?\.(?:service|socket)$/.exec(unit)?.[1] ?? '';
  return AVAILABILITY_CHECKS.get(check)?.includes(name) ?? false;
}
