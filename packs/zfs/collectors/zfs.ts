import {
  defineCollector,
  noDevicesInContainer,
  notEligible,
} from '@/agent/collectors/define-collector';
import { type Finding, findingOf, problemsFirst } from '@/agent/collectors/findings';
import { programOutput } from '@/agent/collectors/service/program-output';
import { each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import { parsePools, poolProblems } from '../parse-zpool';

/** Sources: zpool-list(8) and zpool-status(8). */
export default defineCollector({
  name: 'zfs',
  summary: 'ZFS pool health, device errors and capacity.',
  intervalMs: 60_000,
  timeoutMs: 45_000,
  fix: 'Check that zpool status works. Under systemd, set ProtectClock=no with "systemctl edit opsbro-agent" to allow access to /dev/zfs.',
  shape: {
    count: gauge('count', 'Imported pools.'),
    failures: fact<string[]>('Pools that are missing, are not online or have data errors.'),
    warnings: fact<string[]>('Devices that are unavailable or have I/O or checksum errors.'),
    findings: fact<Finding[]>('Each imported or required pool: name, state and text.'),
    fullest: optional(fact('Pool with the highest usage.')),
    pools: each('pool', group({ used_percent: gauge('percent', 'Allocated space.') })),
  },
  async collect({ host, parameters, signal }) {
    // Running zpool would load the module.
    if (!host.exists('/sys/module/zfs')) return notEligible('the zfs kernel module is not loaded');
    if (!host.exists('/sbin/zpool')) return notEligible('/sbin/zpool not found');
    if (host.isContainerAgent) return noDevicesInContainer();
    const zpool = (...words: string[]) =>
      programOutput(host, ['zpool', ...words], { timeoutMs: 20_000, signal, isPrivileged: true });
    const pools = parsePools(await zpool('list', '-H', '-o', 'name,capacity'));
    const findings = parameters
      .texts('required_pools')
      .filter((required) => !pools.some(({ name }) => name === required))
      .map((name): Finding => ({ name, state: 'critical', text: `${name} is not imported` }));
    const failures = findings.map(({ text }) => text);
    const warnings: string[] = [];
    for (const { name } of pools) {
      const problems = poolProblems(name, await zpool('status', name));
      findings.push(findingOf(name, `${name} is online`, problems));
      failures.push(...problems.failures);
      warnings.push(...problems.warnings);
    }
    const usage = pools
      .flatMap(({ name, usedPercent }) =>
        usedPercent === undefined ? [] : [[name, { used_percent: usedPercent }] as const],
      )
      .sort(([, a], [, b]) => b.used_percent - a.used_percent);
    return {
      kind: 'data',
      data: {
        count: pools.length,
        failures,
        warnings,
        findings: problemsFirst(findings),
        fullest: usage[0]?.[0],
        pools: Object.fromEntries(usage),
      },
    };
  },
});
