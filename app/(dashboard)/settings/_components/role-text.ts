import type { Grant, Role } from '@/common/admin/user';

interface Words {
  readonly label: string;
  /** One-line summary of permissions. */
  readonly help: string;
}

export const ROLE_LABELS: Readonly<Record<Role, Words>> = {
  viewer: { label: 'Viewer', help: 'Read-only access to the whole fleet.' },
  operator: { label: 'Operator', help: 'Can also edit node names, groups and collector settings.' },
  admin: {
    label: 'Admin',
    help: 'Can also manage users, enrolment, keys and backups, and read the audit log.',
  },
};

export const GRANT_LABELS: Readonly<Record<Grant, Words>> = {
  exec: {
    label: 'Run commands',
    help: 'Can run commands and read logs on nodes. Not included in any role.',
  },
  enforce: {
    label: 'Enforce rules',
    help: 'Can change nodes through rules, patch runs and shared values, and edit the groups and detectors that rules depend on. Not included in any role.',
  },
};

/** From least to most privileged. */
export const ROLE_OPTIONS = (['viewer', 'operator', 'admin'] as const).map((value) => ({
  value,
  label: ROLE_LABELS[value].label,
}));

export const GRANT_LIST = ['exec', 'enforce'] as const;
