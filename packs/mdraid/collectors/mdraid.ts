import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { type Finding, findingOf, problemsFirst } from '@/agent/collectors/findings';
import { fact, gauge } from '@/agent/collectors/shape';

/** Source: `/proc/mdstat`, see md(4). */
export default defineCollector({
  name: 'mdraid',
  summary: 'Status of Linux software RAID arrays.',
  intervalMs: 60_000,
  shape: {
    count: gauge('count', 'Arrays, excluding metadata containers.'),
    degraded: fact<string[]>('Arrays that are inactive, broken or missing a disk.'),
    failed: fact<string[]>('Disks marked as faulty.'),
    findings: fact<Finding[]>('Each array: name, state and text.'),
  },
  async collect({ host }) {
    const arrays = (host.tryText('/proc/mdstat') ?? '')
      .split(/^(?=md\S* : )/m)
      // An IMSM or DDF container is always inactive.
      .filter((block) => block.startsWith('md') && !/super external:(?:imsm|ddf)/.test(block))
      .map(parseArray);
    if (arrays.length === 0) return notEligible('no arrays found in /proc/mdstat');
    const degraded = arrays.flatMap(({ problems }) => problems);
    const failed = arrays.flatMap((array) => array.failed);
    const findings = arrays.map((array) =>
      findingOf(array.name, `${array.name} has all its disks`, {
        failures: array.problems,
        warnings: array.failed.map((disk) => `${disk} failed`),
      }),
    );
    return {
      kind: 'data',
      data: { count: arrays.length, degraded, failed, findings: problemsFirst(findings) },
    };
  },
});

function parseArray(block: string): { name: string; problems: string[]; failed: string[] } {
  const [name = '', , state = 'unknown'] = block.split(/\s+/);
  const [, wanted, active] = /\[(\d+)\/(\d+)\]/.exec(block) ?? [];
  const faulty = [...block.matchAll(/([^\s[]+)\[\d+\](?:\([A-Z]\))*\(F\)/g)];
  const problems = state === 'active' ? [] : [`${name} is ${state}`];
  if (Number(active) < Number(wanted)) problems.push(`${name} has ${active} of ${wanted} disks`);
  return { name, problems, failed: faulty.map(([, disk]) => `${disk} in ${name}`) };
}
