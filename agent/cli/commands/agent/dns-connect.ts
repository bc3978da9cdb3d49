import { loadConfig } from '@/agent/config/load-config';
import { AppError, messageOf } from '@/common/base/errors';
import { systemMachine } from '@/common/node/machine';
import { requireRoot } from '@/common/node/require-root';
import { defineCommand } from '../../define-command';
import { installedService } from '../../service/installed-service';
import { connectResolved, resolvedWarning } from '../../service/resolved';
import { timeoutOption } from '../../timeout-option';
import { waitUntil } from '../../wait-until';

export default defineCommand({
  path: 'agent dns-connect',
  summary: "Make systemd-resolved forward the agent's domain to its DNS server.",
  options: { timeout: timeoutOption(15_000) },
  arguments: {},
  async run({ options, environment, currentDirectory, packsDirectory, agent, out }) {
    requireRoot('opsbro agent dns-connect');
    const machine = systemMachine();
    // Removing the service is what undoes this on uninstallation.
    if (installedService(machine)?.manager.kind !== 'systemd') {
      throw new AppError(
        'CONFLICT',
        'The agent is not installed as a systemd service. Run "opsbro agent service-install" first.',
      );
    }
    const { dns } = loadConfig({ environment, flags: options, currentDirectory, packsDirectory });
    // An agent that has just started may not respond yet.
    const listNames = async () => (await agent()).modules.dnsNames();
    let reason = `It lists no node under .${dns.domain}; see "opsbro gossip dns".`;
    const name = await waitUntil({
      timeoutMs: options.timeout,
      out,
      async ask() {
        const names = await listNames().catch((error: unknown) => {
          reason = messageOf(error);
          return [];
        });
        return names
          .flatMap((each) => (each.addresses.length > 0 ? each.name : []))
          .find((each) => !each.startsWith('-') && each.endsWith(`.node.${dns.domain}`));
      },
      isDone: (found) => found !== undefined,
      describe: () => "Waiting for the agent's DNS server",
    });
    if (name === undefined) {
      throw new AppError('CONFLICT', `The agent's DNS server is not ready. ${reason}`);
    }
    const warn = (text: string): void => out.error(`Warning: ${text}`);
    out.line(`Installed ${await connectResolved(machine, dns, name, warn)}`);
    const warning = await resolvedWarning(machine);
    if (warning !== undefined) warn(warning);
    if ((await machine.run('getent', ['hosts', name])).code === 0) {
      out.line(`Names such as ${name} now resolve on this host.`);
      return 0;
    }
    out.error(
      `systemd-resolved resolves ${name}, but other programs do not use it. Link /etc/resolv.conf to /run/systemd/resolve/stub-resolv.conf.`,
    );
    return 1;
  },
});
