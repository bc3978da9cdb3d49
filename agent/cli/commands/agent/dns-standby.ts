import { fstatSync } from 'node:fs';
import { CatalogFile } from '@/agent/cluster/dns/catalog-file';
import { serveInheritedSockets } from '@/agent/cluster/dns/dns-listener';
import { DnsResponder } from '@/agent/cluster/dns/dns-responder';
import { isResponding, runStandby } from '@/agent/cluster/dns/standby';
import { SYSTEM_DATA_DIRECTORY } from '@/agent/platform/system-paths';
import { AppError } from '@/common/base/errors';
import { systemMachine } from '@/common/node/machine';
import { systemClock as clock } from '@/common/node/system-clock';
import { systemRandom } from '@/common/node/system-random';
import { defineCommand } from '../../define-command';
import { connectedServer, returnToAgent } from '../../service/resolved';

/** In the order of the socket unit; see sd_listen_fds(3). */
const [UDP_FD, TCP_FD] = [3, 4];

/** Reads no configuration, because an error in it may be why the agent is down. */
export default defineCommand({
  path: 'agent dns-standby',
  summary: "Answer DNS queries from the agent's last names while it is down. Started by systemd.",
  isHidden: true,
  options: {},
  arguments: {},
  async run({ options, out }) {
    const machine = systemMachine();
    const server = connectedServer(machine);
    if (server === undefined || !fstatSync(UDP_FD).isSocket()) {
      throw new AppError(
        'CONFLICT',
        'Only systemd starts this command. Run "opsbro agent dns-connect" to set that up.',
      );
    }
    const responder = new DnsResponder(0, systemRandom());
    const finished = runStandby({
      clock,
      responder,
      file: new CatalogFile(options.data ?? SYSTEM_DATA_DIRECTORY, clock, {
        warn: (message, fields) => out.error(`${message}: ${JSON.stringify(fields)}`),
      }),
      isAgentResponding: () => isResponding(server.address, server.port, clock),
      returnToAgent: () => returnToAgent(machine, server),
    });
    await finished.finally(await serveInheritedSockets(responder, UDP_FD, TCP_FD, clock));
    out.line(`Answered ${responder.counters.queries} queries for the agent.`);
    return 0;
  },
});
