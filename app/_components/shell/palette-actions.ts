'use client';
import {
  BellOff,
  BellRing,
  Code,
  FlaskConical,
  Keyboard,
  Link,
  LogOut,
  Pause,
  Play,
  Plus,
} from 'lucide-react';
import { pause, pausedAtMs, resume } from '@/app/_lib/live-store';
import { signOut } from '@/app/_lib/sign-out';
import { THEMES } from '@/app/_lib/theme';
import { chooseTheme } from '@/app/_lib/use-theme';
import type { Role } from '@/common/admin/user';
import { formActions } from './form-actions';
import type { PaletteItem } from './palette-item';
import { openShellWindow } from './shell-window';
import { THEME_LABELS } from './user-menu';

/**
 * Global actions.
 * @param go navigates to a page
 */
export function paletteActions(role: Role, go: (href: string) => void): readonly PaletteItem[] {
  const add: PaletteItem = {
    key: 'add node',
    group: 'Actions',
    icon: Plus,
    label: 'Add a node',
    keywords: 'join enrol install agent machine server',
    run: () => go('/nodes?add=true'),
  };
  const silence: PaletteItem = {
    key: 'silence',
    group: 'Actions',
    icon: BellOff,
    label: 'Silence alerts',
    keywords: 'maintenance mute downtime quiet',
    run: () => go('/alerts/silences?new=true'),
  };
  const test: PaletteItem = {
    key: 'test alert',
    group: 'Actions',
    icon: BellRing,
    label: 'Send a test alert',
    keywords: 'channel notification try mail slack',
    run: () => go('/alerts/channels'),
  };
  return [
    ...(role === 'admin' ? [add] : []),
    ...(role === 'viewer' ? [] : [silence]),
    ...(role === 'admin' ? [test] : []),
    ...formActions(role, go),
    ...EVERYWHERE,
    followOrPause(),
  ];
}

/** Offers to evaluate an expression query in the Lab. */
export function labAction(query: string, go: (href: string) => void): readonly PaletteItem[] {
  if (!/\{\{|[()<>=]/.test(query)) return [];
  return [
    {
      key: 'lab',
      group: 'Actions',
      icon: FlaskConical,
      label: 'Evaluate in the Lab',
      note: query,
      run: () => go(`/lab?expression=${encodeURIComponent(query)}`),
    },
  ];
}

function followOrPause(): PaletteItem {
  const paused = pausedAtMs() !== null;
  return {
    key: 'pause',
    group: 'Actions',
    icon: paused ? Play : Pause,
    label: paused ? 'Resume live updates' : 'Pause live updates',
    keywords: 'pause live follow freeze',
    run: paused ? resume : pause,
  };
}

const EVERYWHERE: readonly PaletteItem[] = [
  {
    key: 'copy link',
    group: 'Actions',
    icon: Link,
    label: 'Copy a link to this page',
    keywords: 'share address url',
    run: () => openShellWindow('copy'),
  },
  {
    key: 'copy as',
    group: 'Actions',
    icon: Code,
    label: 'Copy this page as a command, curl or TypeScript',
    keywords: 'api cli script',
    run: () => openShellWindow('copy'),
  },
  ...THEMES.map(
    (theme): PaletteItem => ({
      key: `theme ${theme}`,
      group: 'Actions',
      icon: THEME_LABELS[theme].icon,
      label: THEME_LABELS[theme].label,
      keywords: 'toggle theme colours appearance mode',
      run: () => chooseTheme(theme),
    }),
  ),
  {
    key: 'keys',
    group: 'Actions',
    icon: Keyboard,
    label: 'Show keyboard shortcuts',
    keywords: 'keyboard shortcuts help',
    run: () => openShellWindow('keys'),
  },
  {
    key: 'sign out',
    group: 'Actions',
    icon: LogOut,
    label: 'Sign out',
    keywords: 'log out leave',
    run: () => void signOut(),
  },
];
