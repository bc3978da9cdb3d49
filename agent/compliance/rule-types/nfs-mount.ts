import { z } from 'zod';
import { pathObject, valueClaims } from '../definitions/claims';
import { defineRuleType } from '../definitions/define-rule-type';
import { column, mountPoint, present } from '../definitions/parameter-schemas';
import { mountFinding } from '../inspection/mount-finding';

export const nfsMount = defineRuleType({
  name: 'nfs-mount',
  summary: 'Manages an NFS mount.',
  proof:
    'fstab has the entry, and the kernel lists a mount of that export; with present: false, neither has it. The mount has the given generic flags, such as ro, and the given vers, proto, sec, timeo, retrans, and hard or soft. Other options are compared only in fstab, and the server is not contacted.',
  parameters: z
    .strictObject({
      mount_point: mountPoint,
      server: column.optional().describe('NFS server name or address.'),
      directory: column.optional().describe('Exported directory, such as /srv/data.'),
      options: column
        .default('defaults,_netdev,nofail')
        .describe(
          'Options in nfs(5) format. With nofail, the host boots even if the server is down.',
        ),
      present,
    })
    .refine(
      ({ server, directory, present }) =>
        !present || (server !== undefined && directory !== undefined),
      { error: 'expected a server and a directory' },
    ),
  manages: ({ mount_point: point, server, directory = '', present }) =>
    valueClaims(`mount ${pathObject(point)}`, {
      existence: present,
      'device name': present ? `${server}:${pathObject(directory)}` : undefined,
    }),
  inspect({ mount_point: point, server = '', directory = '', options, present }, machine) {
    const device = `${server.includes(':') ? `[${server}]` : server}:${directory}`;
    return mountFinding(
      { point, source: present ? { device, type: 'nfs', options } : undefined },
      machine,
    );
  },
});
