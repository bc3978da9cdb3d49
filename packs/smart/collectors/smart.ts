import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { each, fact, gauge, group, optional } from '@/agent/collectors/shape';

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
    const { readDisks } = await import('../read-disks');
    const { disks, unreadable } = await readDisks(host, parameters.texts('disks_ignored'), signal);
    if (disks.length === 0 && unreadable.length > 0) throw new Error(unreadable.join('; '));
    const limits = [
      ['pending_sectors', 1, 'pending sectors'],
      ['reallocated_sectors', parameters.whole('reallocated_warning'), 'reallocated sectors'],
      ['media_errors', parameters.whole('media_errors_warning'), 'uncorrectable errors'],
      ['wear_percent', parameters.number('wear_warning'), '% worn'],
      ['temperature', parameters.number('temperature_warning'), 'degrees C'],
    ] as const;
    const warnings = disks.flatMap(({ name, values, failedSelfTest }) => [
      ...(failedSelfTest ? [`${name} failed a self-test`] : []),
      ...limits
        .filter(([key, limit]) => (values[key] ?? -1) >= limit)
        .map(([key, , unit]) => `${name}: ${values[key]} ${unit}`),
    ]);
    return {
      kind: 'data',
      data: {
        count: disks.length,
        failures: disks
          .filter(({ isFailing }) => isFailing)
          .map(({ name }) => `${name} failed its SMART health assessment`),
        warnings: [...warnings, ...unreadable],
        disks: Object.fromEntries(disks.map(({ name, values }) => [name, values])),
      },
    };
  },
});
