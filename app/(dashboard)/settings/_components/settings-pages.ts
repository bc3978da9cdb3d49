import type { Role } from '@/common/admin/user';

export interface SettingsPage {
  readonly href: string;
  readonly label: string;
  /** Roles that see the page. The server enforces access separately. */
  readonly roles: readonly Role[];
  /** Additional search terms. */
  readonly keywords: string;
}

const EVERYBODY = ['viewer', 'operator', 'admin'] as const;

/** In display order. */
const SETTINGS_PAGES: readonly SettingsPage[] = [
  {
    href: '/settings/account',
    label: 'Account',
    roles: EVERYBODY,
    keywords: 'password two-factor 2fa sessions profile me',
  },
  {
    href: '/settings/tokens',
    label: 'API tokens',
    roles: EVERYBODY,
    keywords: 'scripts keys api curl',
  },
  {
    href: '/settings/enrolment',
    label: 'Enrolment',
    roles: ['operator', 'admin'],
    keywords: 'join add node approve quarantine keys certificate tls',
  },
  {
    href: '/settings/users',
    label: 'Users',
    roles: ['admin'],
    keywords: 'people invite roles grants',
  },
  {
    href: '/settings/audit',
    label: 'Audit log',
    roles: ['admin'],
    keywords: 'changes history who did what verify',
  },
  {
    href: '/settings/backups',
    label: 'Backups',
    roles: ['admin'],
    keywords: 'restore save',
  },
  {
    href: '/settings/health',
    label: 'Server health',
    roles: EVERYBODY,
    keywords: 'database about version licence',
  },
];

export function settingsPagesOf(role: Role): readonly SettingsPage[] {
  return SETTINGS_PAGES.filter(({ roles }) => roles.includes(role));
}
