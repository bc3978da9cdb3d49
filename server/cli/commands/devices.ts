import { z } from 'zod';
import { formatPlural } from '@/common/base/format';
import type { DeviceRow } from '@/common/monitoring/devices/device';
import { formatPortSpeed, formatTraffic } from '@/common/monitoring/devices/port-format';
import { readSnmpCredentials, SNMP_OPTIONS } from '@/common/node/cli/snmp-options';
import { type Command, defineCommand } from '../define-command';
import { duration, repeated, SERVER_OPTIONS, text } from '../options';
import { THRESHOLDS_COMMAND } from './device-thresholds';
import { deviceArgument as device, findDevice } from './find-device';

const STATUSES: Readonly<Partial<Record<DeviceRow['state'], string>>> = {
  unreporting: 'error',
  stale: 'unknown',
};

export const DEVICE_COMMANDS: readonly Command[] = [
  defineCommand({
    path: 'devices list',
    summary: 'List SNMP devices with their status.',
    options: SERVER_OPTIONS,
    arguments: {},
    async run({ options, out, client }) {
      const devices = await client(options).api.devices.list.query();
      if (options.json) return out.json(devices);
      out.table(
        ['name', 'status', 'address', 'polled by', 'error'],
        devices.map(({ name, state, address, polledBy, error }) => [
          name,
          STATUSES[state] ?? state,
          address,
          polledBy,
          error,
        ]),
      );
    },
  }),
  defineCommand({
    path: 'devices add',
    summary: 'Add an SNMP device.',
    options: {
      ...SERVER_OPTIONS,
      ...SNMP_OPTIONS,
      name: text('name', 'Name of the device. Default: its host.').optional(),
      group: repeated('name', 'Add the device to this group.').default([]),
      interval: duration('Time between polls, from 10s to 5m. Default: 1m.').optional(),
      pollingNode: repeated('name', 'A node that may poll the device.').default([]),
      pollingGroup: text('groups', 'Poll from nodes in this group set.').default(''),
    },
    arguments: { address: z.string().describe('HOST or HOST:PORT.') },
    async run({ options, arguments: { address }, out, client }) {
      const saved = await client(options).api.devices.save.mutate({
        address,
        name: options.name ?? '',
        groups: options.group,
        credentials: readSnmpCredentials(options, process.cwd()),
        intervalSeconds: options.interval === undefined ? undefined : options.interval / 1_000,
        nodes: options.pollingNode,
        group: options.pollingGroup,
      });
      if (options.json) return out.json(saved);
      out.line(`Added device ${saved.name}. Run "opsbro server devices list" for its status.`);
    },
  }),
  defineCommand({
    path: 'devices ports',
    summary: 'List the ports of a device.',
    options: SERVER_OPTIONS,
    arguments: { device },
    async run({ options, arguments: given, out, client }) {
      const { devices } = client(options).api;
      const { nodeId } = findDevice(await devices.list.query(), given.device);
      const { ports, error, failures, omittedPorts } = await devices.get.query({ nodeId });
      if (options.json) return out.json(ports);
      if (error !== '') out.line(`The last poll failed: ${error}`);
      for (const one of failures) out.line(`Cannot read ${one.id} completely: ${one.error}`);
      if (omittedPorts > 0) out.line(`${omittedPorts} more interfaces are not monitored.`);
      out.table(
        ['port', 'status', 'watched', 'speed', 'in', 'out', 'description'],
        ports.map(({ name, status, isWatched, speedMbps, alias, ...port }) => [
          name,
          status,
          isWatched ? 'yes' : 'no',
          speedMbps === null ? '' : formatPortSpeed(speedMbps),
          formatTraffic(port.inBytes, port.inPercent),
          formatTraffic(port.outBytes, port.outPercent),
          alias,
        ]),
      );
    },
  }),
  watchCommand('watch', 'Alert on changes of ports.'),
  watchCommand('unwatch', 'Stop alerting on ports.'),
  THRESHOLDS_COMMAND,
  defineCommand({
    path: 'devices remove',
    summary: 'Delete a device and its history. This cannot be undone.',
    options: SERVER_OPTIONS,
    arguments: { device },
    async run({ options, arguments: given, out, client }) {
      const { devices } = client(options).api;
      const { nodeId, name } = findDevice(await devices.list.query(), given.device);
      await devices.remove.mutate({ nodeId });
      if (options.json) return out.json({ nodeId, name });
      out.line(`Removed device ${name}.`);
    },
  }),
];

function watchCommand(verb: 'watch' | 'unwatch', summary: string): Command {
  const watched = verb === 'watch';
  return defineCommand({
    path: `devices ${verb}`,
    summary,
    options: SERVER_OPTIONS,
    arguments: { device, ports: z.array(z.string()).min(1).describe('Port names.') },
    async run({ options, arguments: given, out, client }) {
      const { devices } = client(options).api;
      const { nodeId, name } = findDevice(await devices.list.query(), given.device);
      const change = { nodeId, ports: given.ports, watched };
      await devices.watchPorts.mutate(change);
      if (options.json) return out.json(change);
      const ports = formatPlural(given.ports.length, 'port');
      out.line(`${watched ? 'Watching' : 'No longer watching'} ${ports} of ${name}.`);
    },
  });
}
