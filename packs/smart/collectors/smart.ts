import {
  defineCollector,
  noDevicesInContainer,
  notEligible,
} from '@/agent/collectors/define-collector';
import { type Finding, findingOf } from '@/agent/collectors/findings';
import { each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import type { Disk } from '../parse-smartctl';

/** Source: the JSON output of smartctl(8). */
export default defineCollector({
  name: 'smart',
  summary: 'SMART health, bad sectors, wear and temperature of disks.',
  intervalMs: 600_000,
  timeoutMs: 120_000,
  fix: 'Use smartmontools 7 or later and run the agent as root. Under systemd, set ProtectClock=no and CapabilityBoundingSet=CAP_SYS_RAWIO CAP_SYS_ADMIN with "systemctl edit opsbro-agent".',
  shape: {
    count: gauge('count', 'Disks that report a SMART status.'),
    failures: fact<string[]>('Disks that predict their own failure.'),
    warnings: fact<string[]>(
      'Disks that are unreadable, failed a self-test or exceed a threshold.',
    ),
    findings: fact<(Finding & { device: string; fixed: boolean })[]>(
      'Each disk by serial number: name, state, text, device, and fixed (not USB).',
    ),
    disks: each(
      'disk',
      group({
        model: optional(fact('Model name.')),
        serial: optional(fact('Serial number.')),
        temperature: optional(gauge('celsius', 'Temperature.')),
        reallocated_sectors: optional(gauge('count', 'Sectors replaced by spares.')),
        pending_sectors: optional(gauge('count', 'Unreadable sectors awaiting reallocation.')),
        media_errors: optional(gauge('count', 'Uncorrectable errors.')),
        wear_percent: optional(gauge('percent', 'Used endurance of an SSD. Can exceed 100.')),
      }),
    ),
  },
  async collect({ host, parameters, signal }) {
    if (!host.exists('/usr/sbin/smartctl')) return notEligible('smartctl is not installed');
    if (host.isContainerAgent) return noDevicesInContainer();
    const { readDisks } = await import('../read-disks');
    const { disks, errors } = await readDisks(host, parameters.texts('disks_ignored'), signal);
    const unreadable = [...errors.values()].sort();
    if (disks.length === 0 && unreadable.length > 0) throw new Error(unreadable.join('; '));
    if (disks.length === 0) return notEligible('no disk supports SMART');
    const limits = [
      ['pending_sectors', 1, 'pending sectors'],
      ['reallocated_sectors', parameters.whole('reallocated_warning'), 'reallocated sectors'],
      ['media_errors', parameters.whole('media_errors_warning'), 'uncorrectable errors'],
      ['wear_percent', parameters.number('wear_warning'), '% worn'],
      ['temperature', parameters.number('temperature_warning'), 'degrees C'],
    ] as const;
    const warningsOf = ({ name, values, failedSelfTest }: Disk) => [
      ...(failedSelfTest ? [`${name} failed a self-test`] : []),
      ...limits
        .filter(([key, limit]) => (values[key] ?? -1) >= limit)
        .map(([key, , unit]) => `${name}: ${values[key]} ${unit}`),
    ];
    // Device names can change at a reboot.
    const findings = disks.map((disk) => ({
      ...findingOf(disk.values.serial || disk.name, `${disk.name} is healthy`, {
        failures: failuresOf(disk),
        warnings: warningsOf(disk),
      }),
      device: disk.name,
      fixed: !host.readLink(`/sys/block/${disk.name}`)?.includes('/usb'),
    }));
    for (const [device, text] of errors)
      findings.push({ name: device, state: 'warning', text, device, fixed: false });
    return {
      kind: 'data',
      data: {
        count: disks.length,
        failures: disks.flatMap(failuresOf),
        warnings: [...disks.flatMap(warningsOf), ...unreadable],
        findings,
        disks: Object.fromEntries(disks.map(({ name, values }) => [name, values])),
      },
    };
  },
});

function failuresOf({ name, isFailing }: Disk): string[] {
  return isFailing ? [`${name} failed its SMART health assessment`] : [];
}
