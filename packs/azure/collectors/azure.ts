import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { fact } from '@/agent/collectors/shape';

/** Source: the Azure Instance Metadata Service. */
export default defineCollector({
  name: 'azure',
  summary: 'Azure virtual machine metadata and scheduled events.',
  intervalMs: 20_000,
  timeoutMs: 15_000,
  fix: 'Check the url parameter and the firewall. Azure can take two minutes to activate Scheduled Events.',
  shape: {
    name: fact('Virtual machine name.'),
    vm_id: fact('Virtual machine ID.'),
    vm_size: fact('Virtual machine size.'),
    location: fact('Region.'),
    zone: fact('Availability zone. Empty if there is none.'),
    resource_group: fact('Resource group.'),
    events: fact<string[]>('Scheduled events that affect this virtual machine.'),
    terminating: fact<boolean>('True if an eviction or deletion is scheduled.'),
  },
  async collect({ parameters, groups, signal }) {
    if (!parameters.flag('enabled')) return notEligible('the parameter enabled is false');
    if (!groups.has('azure')) return notEligible('this node is not in the group azure');
    const { readMetadata } = await import('../read-metadata');
    return { kind: 'data', data: await readMetadata(parameters.text('url'), signal) };
  },
});
