import { z } from 'zod';
import { pathObject, valueClaims } from '../definitions/claims';
import { defineRuleType } from '../definitions/define-rule-type';
import { column, mountPoint, present } from '../definitions/parameter-schemas';
import { mountFinding } from '../inspection/mount-finding';

export const mount = defineRuleType({
  name: 'mount',
  summary: 'Manages a mount, now and at boot.',
  proof:
    'fstab has the entry, and the kernel lists a mount of that source; with present: false, neither has it. The mount has the given ro, nosuid, nodev, noexec, noatime and nodiratime flags, hidepid of proc, and size, nr_inodes, huge, mode, uid and gid of a tmpfs. Other options, and the source of an automount, are compared only in fstab.',
  parameters: z
    .strictObject({
      mount_point: mountPoint,
      device: column.optional().describe('Device, such as /dev/sdb1, UUID=… or tmpfs.'),
      type: column.optional().describe('File system type, such as ext4.'),
      options: column.default('defaults').describe('In mount(8) format, such as noexec,nodev.'),
      present,
    })
    .refine(
      ({ device, type, present }) => !present || (device !== undefined && type !== undefined),
      { error: 'expected a device and a type' },
    ),
  manages: ({ mount_point: point, device, present }) =>
    valueClaims(`mount ${pathObject(point)}`, {
      existence: present,
      // A path, a UUID and a label may name the same device.
      [`device ${/^\w+(?==)|^\/dev\/[^/]+\/(?:by-\w+)?/.exec(device ?? '')?.[0] ?? 'name'}`]:
        present ? device : undefined,
    }),
  inspect({ mount_point: point, device = '', type = '', options, present }, machine) {
    return mountFinding(
      { point, source: present ? { device, type, options } : undefined },
      machine,
    );
  },
});
