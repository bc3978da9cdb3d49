import { shellQuote } from '@/agent/platform/shell-quote';
import { SERVICE_NAME, SERVICE_SUMMARY, type ServiceDefinition } from './service-definition';

/** An OpenRC service supervised by supervise-daemon(8); see openrc-run(8). */
export function openrcScript({ words, environment }: ServiceDefinition): string {
  const [program = '', ...rest] = words;
  return `#!/sbin/openrc-run
# Written by "opsbro agent service-install".

name="${SERVICE_SUMMARY}"
description="Monitors this host and reports to the OpsBro server."
supervisor=supervise-daemon
command=${shellQuote(program)}
command_args=${shellQuote(rest.map(shellQuote).join(' '))}
pidfile=/run/${SERVICE_NAME}.pid
respawn_delay=2
respawn_max=0
umask=0077
retry="TERM/12/KILL/3"
${exportLines(environment)}
depend() {
	use net dns logger
	after firewall bootmisc
}
`;
}

export function exportLines(environment: Readonly<Record<string, string>>): string {
  return Object.entries(environment)
    .map(([name, value]) => `export ${name}=${shellQuote(value)}\n`)
    .join('');
}
