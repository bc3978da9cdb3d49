import { sh, type TestHost } from './host';

/** From its next start, the host's agent runs no collectors or checks, which cost most of a start. */
export async function dropPacks(host: TestHost): Promise<void> {
  // /opt is empty in Debian.
  await sh(
    host,
    "mkdir -p /etc/opsbro && umask 077 && echo 'packs: /opt' >>/etc/opsbro/agent.yaml",
  );
}
