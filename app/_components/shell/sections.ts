import {
  Activity,
  Bell,
  BellOff,
  BellRing,
  Boxes,
  CalendarCheck,
  CalendarClock,
  ChartLine,
  CircleCheck,
  ClipboardCheck,
  FileCog,
  FlaskConical,
  Globe,
  HardDrive,
  History,
  KeyRound,
  LayoutGrid,
  Lock,
  type LucideIcon,
  Network,
  Package,
  PackagePlus,
  Server,
  Settings,
  Sigma,
  SquareFunction,
  Tag,
  Terminal,
} from 'lucide-react';
import type { CountedSection } from '@/common/alerting/problem-summary';

export interface Section {
  readonly href: string;
  readonly label: string;
  readonly icon: LucideIcon;
  /** Second key after `g`. */
  readonly key: string;
  /** Additional search terms. */
  readonly keywords?: string;
  /** What its badge counts. */
  readonly counted?: CountedSection;
  /** Pages outside its path that belong to it. */
  readonly includes?: readonly string[];
}

interface SectionGroup {
  readonly title: string;
  readonly sections: readonly Section[];
}

/** Navigation destinations: what is happening, what is monitored, the cluster, reports and set-up. */
export const SECTION_GROUPS: readonly SectionGroup[] = [
  {
    title: '',
    sections: [
      { href: '/', label: 'Overview', icon: LayoutGrid, key: 'o' },
      {
        href: '/alerts',
        label: 'Alerts',
        icon: Bell,
        key: 'a',
        keywords: 'problems incidents notifications',
        counted: 'alerts',
      },
      {
        href: '/dashboards',
        label: 'Metrics',
        icon: ChartLine,
        key: 'm',
        keywords: 'dashboards charts graphs explore series graphite',
        includes: ['/disks'],
      },
    ],
  },
  {
    title: 'Monitoring',
    sections: [
      {
        href: '/nodes',
        label: 'Nodes',
        icon: Server,
        key: 'n',
        counted: 'nodes',
        includes: ['/exec', '/lab', '/updates'],
      },
      { href: '/checks', label: 'Checks', icon: CircleCheck, key: 'c', counted: 'checks' },
      {
        href: '/monitors',
        label: 'Monitors',
        icon: Activity,
        key: 'u',
        keywords: 'uptime http tcp tls dns ping heartbeat',
        counted: 'monitors',
        includes: ['/status-page'],
      },
    ],
  },
  {
    title: 'Cluster',
    sections: [
      {
        href: '/cluster/services',
        label: 'Services',
        icon: Boxes,
        key: 'r',
        keywords: 'cluster roles health discovery dns srv',
      },
      {
        href: '/cluster/topology',
        label: 'Topology and zones',
        icon: Network,
        key: 't',
        keywords: 'cluster gossip members relays partition map raft leader',
        includes: ['/cluster/zones'],
      },
      {
        href: '/cluster/keys',
        label: 'Keys',
        icon: KeyRound,
        key: 'k',
        keywords: 'cluster key-value store kv values',
      },
      {
        href: '/cluster/locks',
        label: 'Locks',
        icon: Lock,
        key: 'j',
        keywords: 'cluster raft leases holders zone jobs cron',
      },
      {
        href: '/cluster/files',
        label: 'Generated files',
        icon: FileCog,
        key: 'd',
        keywords: 'cluster generators templates backends haproxy',
      },
    ],
  },
  {
    title: 'Reports',
    sections: [
      {
        href: '/compliance',
        label: 'Compliance',
        icon: ClipboardCheck,
        key: 'i',
        keywords: 'rules drift audit auditor score baseline export evidence report',
      },
      {
        href: '/reports/availability',
        label: 'Availability',
        icon: CalendarCheck,
        key: 'y',
        keywords: 'report uptime sla month csv',
      },
      {
        href: '/history',
        label: 'Timeline',
        icon: History,
        key: 'e',
        keywords: 'events history changes what happened log',
      },
    ],
  },
  {
    title: 'Configuration',
    sections: [
      {
        href: '/packs',
        label: 'Packs',
        icon: Package,
        key: 'p',
        keywords: 'parameters collectors secrets passwords',
      },
      { href: '/settings', label: 'Settings', icon: Settings, key: 's' },
    ],
  },
];

export const SECTIONS: readonly Section[] = SECTION_GROUPS.flatMap(({ sections }) => sections);

/** Includes subpages with their own shortcut and palette entry. */
export const PLACES: readonly Section[] = [
  ...SECTIONS,
  {
    href: '/status-page',
    label: 'Status page',
    icon: Globe,
    key: 'b',
    keywords: 'public incident note badge feed',
  },
  { href: '/lab', label: 'Lab', icon: FlaskConical, key: 'l', keywords: 'evaluate expression' },
  { href: '/exec', label: 'Run a command', icon: Terminal, key: 'x', keywords: 'exec shell' },
  {
    href: '/checks/rules',
    label: 'Metric rules',
    icon: Sigma,
    key: 'w',
    keywords: 'promql prometheus alerting recording query',
  },
  {
    href: '/alerts/silences',
    label: 'Silences',
    icon: BellOff,
    key: 'q',
    keywords: 'maintenance mute downtime quiet',
  },
  {
    href: '/alerts/history',
    label: 'Alert history',
    icon: History,
    key: 'h',
    keywords: 'history incidents',
  },
  { href: '/nodes/groups', label: 'Groups', icon: Tag, key: 'g', keywords: 'detected members' },
  {
    href: '/nodes/inventory',
    label: 'Inventory',
    icon: Package,
    key: 'v',
    keywords: 'packages versions updates ports software',
  },
  {
    href: '/updates',
    label: 'Updates',
    icon: PackagePlus,
    key: 'z',
    keywords: 'patch reboot security upgrade agents',
  },
  {
    href: '/lab/functions',
    label: 'Expression functions',
    icon: SquareFunction,
    key: 'f',
    keywords: 'evaluator language reference documentation',
  },
];

/** Pages with a palette entry, but no shortcut. */
export const OTHER_PLACES: readonly Omit<Section, 'key'>[] = [
  { href: '/disks', label: 'Disks', icon: HardDrive, keywords: 'forecast full space capacity' },
  {
    href: '/alerts/routing',
    label: 'Routing: who is on call',
    icon: CalendarClock,
    keywords:
      'alerts notifications notified escalation recipients routes rota rotation on-call oncall schedule week override swap',
  },
  {
    href: '/alerts/channels',
    label: 'Channels',
    icon: BellRing,
    keywords:
      'notifications mail slack teams discord webhook pagerduty pushover test alert delivery secrets watchdog',
  },
  {
    href: '/alerts/noise',
    label: 'Noise report',
    icon: History,
    keywords: 'alerts noisy flapping',
  },
  {
    href: '/compliance/waivers',
    label: 'Waivers',
    icon: ClipboardCheck,
    keywords: 'compliance waive exceptions exemptions',
  },
];

/** Palette entries that viewers do not get. */
export const OPERATOR_PLACES: readonly Omit<Section, 'key'>[] = [
  {
    href: '/cluster/zones',
    label: 'Zones',
    icon: Network,
    keywords: 'cluster gossip key rotate relay dns raft',
  },
];

/** Palette entries that only admins get. */
export const ADMIN_PLACES: readonly Omit<Section, 'key'>[] = [
  {
    href: '/compliance/access',
    label: 'Access: who can log in where',
    icon: KeyRound,
    keywords:
      'compliance accounts users ssh authorized keys sudo offboard offboarding remove revoke lock',
  },
];

/** Whether a path belongs to a section. */
export function isWithin(section: Section, path: string): boolean {
  return [section.href, ...(section.includes ?? [])].some(
    (href) => path === href || path.startsWith(`${href}/`),
  );
}
