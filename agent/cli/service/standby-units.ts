import { AppError } from '@/common/base/errors';
import { RESOLVED_HEADER, RESOLVED_LINK, STANDBY_NAME, STANDBY_SERVER } from './resolved-unit';
import { SERVICE_NAME } from './service-definition';

/** systemd holds the port and queues queries, so no process runs while the agent answers. */
export const STANDBY_SOCKET = `${RESOLVED_HEADER}
[Unit]
Description=OpsBro standby DNS socket
PartOf=${RESOLVED_LINK}.service

[Socket]
ListenDatagram=${STANDBY_SERVER}
ListenStream=${STANDBY_SERVER}
ReceiveBuffer=4M
`;

/**
 * Uses the program and the data directory of the agent's unit, whose paths survive upgrades.
 * @throws {AppError} CONFLICT if that unit was edited
 */
export function standbyService(agentUnit: string): string {
  const [, program, options] = /^ExecStart=(.+?) agent start (--data .+)$/m.exec(agentUnit) ?? [];
  const data = /^--data (?:"(?:[^"\\]|\\.)*"|\S+)/.exec(options ?? '')?.[0];
  if (data === undefined) {
    throw new AppError(
      'CONFLICT',
      `Cannot find the agent's command in ${SERVICE_NAME}.service. Run "opsbro agent service-install" to restore it.`,
    );
  }
  return `${RESOLVED_HEADER}
[Unit]
Description=Answer DNS queries while the OpsBro agent is down
Requires=${STANDBY_NAME}.socket
StartLimitIntervalSec=10min
StartLimitBurst=200

[Service]
ExecStart=${program} agent dns-standby ${data}
Restart=on-failure
RestartSec=1
# A query is waiting, also on a busy host.
Nice=-10
CPUWeight=10000
MemoryMax=256M
CapabilityBoundingSet=CAP_DAC_READ_SEARCH
NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome=read-only
RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6 AF_NETLINK
SystemCallFilter=@system-service
SystemCallErrorNumber=EPERM
`;
}
