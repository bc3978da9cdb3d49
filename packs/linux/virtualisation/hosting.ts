import type { Host } from '@/agent/collectors/host';

/** Azure's asset tag, which encodes "MSFT AZURE VM". cloud-init uses the same test. */
const AZURE_TAG = '7783-7084-3265-9085-8269-3286-77';

type Field = 'sys_vendor' | 'product_name' | 'chassis_asset_tag' | 'board_vendor';

/**
 * Provider firmware signatures, from cloud-init's ds-identify and provider manuals. The first match
 * wins, so OpenStack-based providers precede OpenStack.
 */
const MARKS: readonly (readonly [Field, RegExp, string])[] = [
  ['sys_vendor', /^Amazon EC2$/, 'ec2'],
  ['product_name', /^Google Compute Engine$/, 'google-cloud'],
  ['chassis_asset_tag', new RegExp(`^${AZURE_TAG}$`), 'azure'],
  ['chassis_asset_tag', /^OracleCloud\.com$/, 'oracle-cloud'],
  ['sys_vendor', /^Alibaba Cloud$/, 'alibaba'],
  ['product_name', /^Alibaba Cloud ECS$/, 'alibaba'],
  ['sys_vendor', /^DigitalOcean$/, 'digitalocean'],
  ['sys_vendor', /^Hetzner$/, 'hetzner'],
  ['sys_vendor', /^Scaleway$/, 'scaleway'],
  ['sys_vendor', /^(?:Linode|Akamai)$/, 'linode'],
  ['sys_vendor', /^Vultr$/, 'vultr'],
  ['sys_vendor', /^UpCloud$/, 'upcloud'],
  ['product_name', /^Exoscale\b/, 'exoscale'],
  ['sys_vendor', /\bOVH/i, 'ovh'],
  ['board_vendor', /\bOVH/i, 'ovh'],
  ['product_name', /^OpenStack (?:Nova|Compute)$/, 'openstack'],
];

/**
 * Detects the hosting provider from local data only: `ec2`, `azure`, `hetzner` and others, or
 * `none`.
 */
export function detectHosting(host: Host): string {
  for (const [field, mark, hosting] of MARKS) {
    if (mark.test(host.tryText(`/sys/class/dmi/id/${field}`)?.trim() ?? '')) return hosting;
  }
  // The UUID prefix of older, Xen-based EC2 instances.
  if (/^ec2/i.test(host.tryText('/sys/hypervisor/uuid') ?? '')) return 'ec2';
  if (host.exists('/etc/scw-release')) return 'scaleway';
  return host.exists('/etc/synoinfo.conf') ? 'synology' : 'none';
}
