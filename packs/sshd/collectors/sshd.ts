import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { type ServiceContext, ServiceWatch } from '@/agent/collectors/service/service-presence';
import { counter, fact, gauge, optional } from '@/agent/collectors/shape';
import { listeningPorts } from '../../linux/sockets/listening';
import { accessOf } from '../access';
import { failedLogins } from '../failed-logins';
import { fingerprintOf, type KeyFingerprint, readHostKeys } from '../host-keys';
import { packageVersion } from '../package-version';
import { readServerConfig } from '../server-config';

/**
 * Sources: `/etc/ssh/ssh_host_*_key.pub` (public keys only), sshd_config(5) with its includes,
 * `/proc/net/tcp`, the dpkg status and the journal or `/var/log/btmp`. Never connects to the
 * server, because connections are logged and could trigger a ban.
 */
export default defineCollector({
  name: 'sshd',
  summary: 'SSH server availability, public host keys and authentication settings.',
  intervalMs: 20_000,
  timeoutMs: 15_000,
  shape: {
    available: optional(
      gauge('count', 'Set to 1 if the SSH port is listening, 0 if it is expected to but is not.'),
    ),
    version: optional(fact('Version of the openssh-server package (dpkg only).')),
    host_rsa_key_pub: optional(fact('The public RSA host key, type and key without the comment.')),
    host_dsa_key_pub: optional(fact('The public DSA host key. Deprecated since OpenSSH 7.0.')),
    host_ecdsa_key_pub: optional(fact('The public ECDSA host key.')),
    host_ed25519_key_pub: optional(fact('The public Ed25519 host key.')),
    fingerprints: fact<KeyFingerprint[]>('Host key fingerprints.'),
    ports: optional(fact<number[]>('Ports from Port and ListenAddress. Default: 22.')),
    permit_root_login: optional(
      fact('Whether root may log in; prohibit-password: with a key only.'),
    ),
    password_authentication: optional(fact<boolean>('Whether password authentication is enabled.')),
    pubkey_authentication: optional(fact<boolean>('Whether public key authentication is enabled.')),
    permit_empty_passwords: optional(fact<boolean>('Whether empty passwords are permitted.')),
    x11_forwarding: optional(fact<boolean>('Whether X11 forwarding is enabled.')),
    max_auth_tries: optional(fact<number>('Maximum authentication attempts per connection.')),
    allow_users: optional(fact<string[]>('Users allowed to log in. Empty allows all.')),
    allow_groups: optional(fact<string[]>('Groups allowed to log in.')),
    failed_logins: optional(
      counter('count', 'Failed password logins, from the journal or else from /var/log/btmp.'),
    ),
    failed_logins_per_minute: optional(gauge('count', 'Failed password logins per minute.')),
  },
  async collect(context) {
    const { host } = context;
    const keys = readHostKeys(host);
    const known = Object.values(keys).filter((key) => key !== undefined);
    if (known.length === 0 && !host.exists('/etc/ssh/sshd_config')) {
      return notEligible('no SSH server: /etc/ssh has neither sshd_config nor a host key');
    }
    const config = await readServerConfig(host);
    const access = config && accessOf(config.settings);
    const failed = await failedLogins(context);
    return {
      kind: 'data',
      failure: failed.failure,
      data: {
        ...keys,
        // An unreadable include could override any authentication setting.
        ...(config?.isComplete ? access : access && { ports: access.ports }),
        available: access === undefined ? undefined : await availability(context, access.ports),
        version: await packageVersion(host),
        fingerprints: known.map(fingerprintOf),
        failed_logins: failed.total,
        failed_logins_per_minute: failed.perMinute,
      },
    };
  },
});

const watch = new ServiceWatch({
  pack: 'sshd',
  name: 'sshd',
  programs: ['sshd'],
});

/** A server that is installed but intentionally stopped is neither up nor down. */
async function availability(
  context: ServiceContext,
  ports: readonly number[],
): Promise<number | undefined> {
  const open = await listeningPorts(context.host);
  if (ports.some((port) => open.has(port))) {
    watch.answered(context);
    return 1;
  }
  return watch.isExpected(context) ? 0 : undefined;
}
