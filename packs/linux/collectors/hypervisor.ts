import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { fact } from '@/agent/collectors/shape';
import { detectContainer } from '../virtualisation/container';
import { detectHosting } from '../virtualisation/hosting';
import { detectHypervisor } from '../virtualisation/hypervisor';

/** Sources: DMI, `/sys/hypervisor`, the device tree, clock sources and container markers. */
export default defineCollector({
  name: 'hypervisor',
  summary: 'Hypervisor, container type and hosting provider.',
  intervalMs: 600_000,
  shape: {
    hypervisor: fact('Such as kvm, vmware, hyper-v, xen, firecracker; none on bare metal.'),
    container: fact('Such as docker, lxc, kubernetes, systemd-nspawn; none outside of one.'),
    hosting: fact('Hosting provider, such as ec2, azure or hetzner; none if not detected.'),
    virtual: fact<boolean>('True on a hypervisor or in a container.'),
  },
  async collect({ host }) {
    if (host.platform !== 'linux')
      return notEligible(`detection is not supported on ${host.platform}`);
    const hypervisor = detectHypervisor(host);
    const container = detectContainer(host);
    const hosting = detectHosting(host);
    const virtual = hypervisor !== 'none' || container !== 'none';
    return { kind: 'data', data: { hypervisor, container, hosting, virtual } };
  },
});
