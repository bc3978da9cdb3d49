import type { SshdDirective } from '@/agent/collectors/service/sshd-config';

/** The effective access settings, using OpenSSH's defaults. */
export function accessOf(settings: readonly SshdDirective[]) {
  const first = (keyword: string) =>
    settings.find((setting) => setting.keyword === keyword)?.values[0]?.toLowerCase();
  const isOn = (keyword: string, otherwise: 'yes' | 'no') =>
    (first(keyword) ?? otherwise) === 'yes';
  const rootLogin = first('permitrootlogin') ?? 'prohibit-password';
  return {
    ports: portsOf(settings),
    permit_root_login: rootLogin === 'without-password' ? 'prohibit-password' : rootLogin,
    password_authentication: isOn('passwordauthentication', 'yes'),
    pubkey_authentication: isOn('pubkeyauthentication', 'yes'),
    permit_empty_passwords: isOn('permitemptypasswords', 'no'),
    x11_forwarding: isOn('x11forwarding', 'no'),
    max_auth_tries: Number(/^\d{1,6}$/.exec(first('maxauthtries') ?? '')?.[0] ?? 6),
    allow_users: listOf(settings, 'allowusers'),
    allow_groups: listOf(settings, 'allowgroups'),
  };
}

/** `Port` applies only to listen addresses without their own port. */
function portsOf(settings: readonly SshdDirective[]): number[] {
  const configured = listOf(settings, 'port')
    .map((port) => (port === 'ssh' ? 22 : Number(port)))
    .filter(Number.isInteger);
  const ports = configured.length === 0 ? [22] : configured;
  const bound = settings
    .filter(({ keyword }) => keyword === 'listenaddress')
    .flatMap(({ values: [address = ''] }) => {
      const port = /^(?:\[.*\]|[^:]*):(\d+)$/.exec(address)?.[1];
      return port === undefined ? ports : [Number(port)];
    });
  return [...new Set(bound.length === 0 ? ports : bound)];
}

/** Unlike other directives, these accumulate. */
function listOf(settings: readonly SshdDirective[], keyword: string): string[] {
  return settings
    .filter((setting) => setting.keyword === keyword)
    .flatMap(({ values }) => values)
    .slice(0, 100);
}
