import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';

/** The first protocol version in which agents can follow the members of a group. */
export const ENROLLED_MEMBERS_PROTOCOL = 15;

/** The groups that one agent can follow. */
export const FOLLOWED_GROUPS_MAX = 64;

export const followedGroup = machineText(128, 1);

const enrolledMember = z.object({
  id: z.string(),
  name: z.string(),
  zone: z.string(),
  /** In order of preference. */
  addresses: z.array(z.union([z.ipv4(), z.ipv6()])).min(1),
  /** False if only the node itself reports the membership. */
  isAssigned: z.boolean(),
});

export type EnrolledMember = z.infer<typeof enrolledMember>;

/** The members of a group by ID; null if they do not fit in one message. */
export const enrolledList = z.object({ members: z.array(enrolledMember).nullable() });

export type EnrolledList = z.infer<typeof enrolledList>;
