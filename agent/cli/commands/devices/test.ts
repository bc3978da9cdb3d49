import { pollDevice } from '@/agent/monitoring/devices/poll-device';
import { AppError } from '@/common/base/errors';
import { formatValue } from '@/common/base/format';
import {
  FAILURE_ITEM,
  type ProfileReading,
  type ReadFailure,
} from '@/common/monitoring/devices/device-reading';
import { formatPortSpeed } from '@/common/monitoring/devices/port-format';
import { deviceAddress } from '@/common/monitoring/devices/snmp-target';
import { readSnmpCredentials, SNMP_OPTIONS } from '@/common/node/cli/snmp-options';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { offlineEvaluator } from '../../offline-evaluator';
import { folderOption, loadPacks, packsOption } from '../../read-packs';

export default defineCommand({
  path: 'devices test',
  summary: 'Poll an SNMP device once and show its name, interfaces and profiles.',
  options: { ...SNMP_OPTIONS, folder: folderOption, packs: packsOption, json: jsonOption },
  arguments: { address: deviceAddress.describe('HOST or HOST:PORT.') },
  async run(given) {
    const { options, out } = given;
    const credentials = readSnmpCredentials(options, given.currentDirectory);
    const { tree, added } = await loadPacks(given);
    for (const { message } of tree.faults) out.error(message);
    const result = await pollDevice(
      { address: given.arguments.address, credentials },
      { packs: tree.packs, evaluator: offlineEvaluator(added) },
    );
    if (result.outcome !== 'ok') throw new AppError('UNREACHABLE', result.error);
    const { ports, profiles, emptyProfiles, ...rest } = result.reading;
    const { failures = [], portThresholds: _thresholds, ...system } = rest;
    const items = [...profiles.flatMap(itemsOf), ...failures.map(failedItem)];
    const exitCode = tree.faults.length === 0 ? 0 : 1;
    if (options.json) {
      const interfaces = ports.map(({ counters, bits, ...port }) => {
        const [inBytes, outBytes, inErrors, outErrors] = counters;
        return { ...port, counterBits: bits, inBytes, outBytes, inErrors, outErrors };
      });
      out.json({
        ...system,
        interfaces,
        emptyProfiles,
        items: items.map(({ text: _text, ...item }) => item),
      });
      return exitCode;
    }
    out.line(out.paint('bold', system.name || given.arguments.address));
    out.line(system.description);
    out.line();
    await out.table({
      columns: ['interface', 'status', 'speed', 'description'].map((title) => ({ title })),
      rows: ports.map(({ name, status, speedMbps, alias }) => [
        name,
        status,
        speedMbps === null ? '' : formatPortSpeed(speedMbps),
        alias,
      ]),
    });
    if (system.omittedPorts) out.line(`${system.omittedPorts} more interfaces are not monitored.`);
    if (items.length === 0) return exitCode;
    out.line();
    await out.table({
      columns: [
        { title: 'profile' },
        { title: 'item' },
        { title: 'state' },
        { title: 'values', flexible: true },
      ],
      rows: items.map(({ profile, name, state, text }) => [profile, name, state ?? '', text]),
    });
    return exitCode;
  },
});

function failedItem({ id, error }: ReadFailure) {
  const output = `cannot be read completely: ${error}`;
  return { profile: id, name: FAILURE_ITEM, state: 'unknown', output, metrics: {}, text: output };
}

function itemsOf({ id, metrics, items }: ProfileReading) {
  return items.map(({ name, values, result }) => {
    const measured = metrics
      .map((metric, at) => ({ ...metric, value: values[at] ?? null }))
      .filter(({ value }) => value !== null);
    const texts = measured.map((one) => `${one.name} ${formatValue(one.value, one.unit)}`);
    return {
      profile: id,
      name,
      state: result?.state ?? null,
      output: result?.output ?? null,
      metrics: Object.fromEntries(measured.map((one) => [one.name, one.value])),
      text: [...(result && result.state !== 'ok' ? [result.output] : []), ...texts].join(', '),
    };
  });
}
