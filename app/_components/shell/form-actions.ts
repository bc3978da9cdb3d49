import type { LucideIcon } from 'lucide-react';
import {
  Activity,
  BellPlus,
  ChartLine,
  Globe,
  ShieldCheck,
  SlidersHorizontal,
  Wrench,
} from 'lucide-react';
import type { Role } from '@/common/admin/user';
import type { PaletteItem } from './palette-item';

type FormAction = readonly [label: string, href: string, icon: LucideIcon, keywords: string];

const FOR_OPERATORS: readonly FormAction[] = [
  ['Add an HTTP monitor', '/monitors?add=http', Activity, 'url website uptime certificate tls'],
  ['Add a TCP monitor', '/monitors?add=tcp', Activity, 'port'],
  ['Add a DNS monitor', '/monitors?add=dns', Activity, 'domain record'],
  ['Add a ping monitor', '/monitors?add=ping', Activity, 'icmp'],
  ['Add a heartbeat monitor', '/monitors?add=heartbeat', Activity, 'cron job backup'],
  ['Edit disk thresholds', '/checks/linux.disks?edit=true', SlidersHorizontal, 'limit mount'],
  ['Edit memory thresholds', '/checks/linux.memory?edit=true', SlidersHorizontal, 'limit'],
  ['Edit CPU thresholds', '/checks/linux.cpu?edit=true', SlidersHorizontal, 'limit'],
  ['Edit thresholds of another check', '/checks?view=check', SlidersHorizontal, 'disable override'],
  ['Create a check or alert', '/checks/new', BellPlus, 'new rule query promql'],
  [
    'Create a compliance rule',
    '/compliance/new',
    ShieldCheck,
    'new audit enforce package file user',
  ],
  ['Add a log alert', '/checks/new?add=log', BellPlus, 'pattern journal file error'],
  [
    'Require a service to be running',
    '/checks/new?add=running',
    BellPlus,
    'must unit process container',
  ],
  [
    'Post an incident on the status page',
    '/status-page?form=incident',
    Globe,
    'public note outage',
  ],
  ['Schedule maintenance', '/alerts/silences?maintenance=true', Wrench, 'window weekly planned'],
  ['Create a dashboard', '/dashboards?new=true', ChartLine, 'new panel chart'],
];

const FOR_ADMINS: readonly FormAction[] = [
  ['Publish a status page', '/status-page?form=settings', Globe, 'public uptime'],
];

/** Palette actions that open a form. */
export function formActions(role: Role, go: (href: string) => void): PaletteItem[] {
  const actions = [
    ...(role === 'viewer' ? [] : FOR_OPERATORS),
    ...(role === 'admin' ? FOR_ADMINS : []),
  ];
  return actions.map(([label, href, icon, keywords]) => ({
    key: href,
    group: 'Actions',
    icon,
    label,
    keywords,
    run: () => go(href),
  }));
}
