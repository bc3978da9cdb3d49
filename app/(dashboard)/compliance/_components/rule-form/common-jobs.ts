import type { EnteredRule } from '@/common/packs/rule-form';

export interface RuleJob extends Pick<EnteredRule, 'type'> {
  readonly label: string;
  readonly example: string;
  /** The optional parameters to show first, and any initial values. */
  readonly parameters?: EnteredRule['parameters'];
  readonly commands?: string;
}

const RIGHTS = { owner: '', group: '', permissions: '' };

export const COMMON_JOBS: readonly RuleJob[] = [
  { label: 'Install packages', example: 'nginx is installed', type: 'package' },
  {
    label: 'Remove packages',
    example: 'telnet is not installed',
    type: 'package',
    parameters: { installed: 'false' },
  },
  {
    label: 'Keep a service running',
    example: 'nginx runs and starts at boot',
    type: 'service',
    parameters: { running: 'true', enabled: 'true' },
  },
  {
    label: 'Set a line in a file',
    example: 'Debug mode is off',
    type: 'file-line',
    parameters: { line: '', match: '' },
  },
  {
    label: 'Manage a whole file',
    example: 'The shop is configured',
    type: 'file-content',
    parameters: { content: '', ...RIGHTS },
  },
  {
    label: 'Set file permissions',
    example: 'The TLS key is private',
    type: 'file-rights',
    parameters: RIGHTS,
  },
  {
    label: 'Configure the SSH server',
    example: 'SSH password logins are off',
    type: 'sshd',
    parameters: { settings: '' },
    commands: 'systemctl try-restart sshd',
  },
  {
    label: 'Create a user',
    example: 'The deploy account exists',
    type: 'user',
    parameters: { shell: '', groups: '', append: 'true' },
  },
  { label: 'Add SSH keys', example: 'CI can log in as deploy', type: 'authorized-keys' },
  { label: 'Set a kernel parameter', example: 'IP forwarding is off', type: 'sysctl' },
  {
    label: 'Schedule a job',
    example: 'The backup runs every night',
    type: 'cron-job',
    parameters: { schedule: '', command: '', user: '' },
  },
  {
    label: 'Create a directory',
    example: '/srv/shop exists',
    type: 'directory',
    parameters: RIGHTS,
  },
];
