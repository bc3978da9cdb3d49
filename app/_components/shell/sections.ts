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
  Rocket,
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
  readonly counted?: readonly CountedSection[];
  /** Pages outside its path that belong to it. */
  readonly includes?: readonly string[];
}

interface SectionGroup {
  readonly title: string;
  readonly sections: readonly Section[];
}

/** Navigation destinations: what is happening, what exists, and what changes hosts. */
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
        counted: ['alerts'],
      },
      {
        href: '/dashboards',
        label: 'Metrics',
        icon: ChartLine,
        key: 'm',
        keywords: 'dashboards charts graphs explore series graphite',
        includes: ['/disks'],
      },
      {
        href: '/history',
        label: 'History',
        icon: History,
        key: 'e',
        keywords: 'events timeline changes what happened log undo',
      },
    ],
  },
  {
    title: 'Fleet',
    sections: [
      {
        href: '/nodes',
        label: 'Nodes',
        icon: Server,
        key: 'n',
        counted: ['nodes'],
        includes: ['/exec'],
      },
      {
        href: '/checks',
        label: 'Checks',
        icon: CircleCheck,
        key: 'c',
        counted: ['checks', 'monitors'],
        includes: ['/monitors', '/status-page', '/reports', '/lab'],
      },
      {
        href: '/cluster/services',
        label: 'Services',
        icon: Boxes,
        key: 'r',
        keywords: 'roles health discovery dns srv',
      },
      {
        href: '/cluster',
        label: 'Cluster',
        icon: Network,
        key: 't',
        keywords: 'zones topology gossip dns members relays partition map raft leader rotate',
      },
    ],
  },
  {
    title: 'Configuration',
    sections: [
      {
        href: '/compliance',
        label: 'Compliance',
        icon: ClipboardCheck,
        key: 'i',
        keywords: 'rules drift audit auditor score baseline export evidence report',
      },
      {
        href: '/packs',
        label: 'Packs',
        icon: Package,
        key: 'p',
        keywords: 'parameters collectors secrets passwords',
      },
      {
        href: '/deployments',
        label: 'Deployments',
        icon: Rocket,
        key: '1',
        keywords: 'revisions rollout waves roll back freeze',
      },
      {
        href: '/updates',
        label: 'Updates',
        icon: PackagePlus,
        key: 'z',
        keywords: 'patch reboot security upgrade agents',
      },
    ],
  },
];

export const SECTIONS: readonly Section[] = SECTION_GROUPS.flatMap(({ sections }) => sections);

/** Includes subpages with their own shortcut and palette entry. */
export const PLACES: readonly Section[] = [
  ...SECTIONS,
  { href: '/settings', label: 'Settings', icon: Settings, key: 's' },
  {
    href: '/monitors',
    label: 'Monitors',
    icon: Activity,
    key: 'u',
    keywords: 'uptime http tcp tls dns ping heartbeat',
  },
  {
    href: '/cluster?part=keys',
    label: 'Key-value store',
    icon: KeyRound,
    key: 'k',
    keywords: 'cluster keys kv values',
  },
  {
    href: '/cluster?part=locks',
    label: 'Locks',
    icon: Lock,
    key: 'j',
    keywords: 'cluster raft leases holders zone jobs cron',
  },
  {
    href: '/cluster?part=files',
    label: 'Generated files',
    icon: FileCog,
    key: 'd',
    keywords: 'cluster generators templates backends haproxy',
  },
  {
    href: '/reports/availability',
    label: 'Availability',
    icon: CalendarCheck,
    key: 'y',
    keywords: 'report uptime sla month csv',
  },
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
    href: '/history?kind=alerts',
    label: 'Resolved alerts',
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
    keywords: 'packages versions ports software certificates expiry',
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

/** The section that a path belongs to. Services precedes Cluster, whose address it extends. */
export function sectionOf(path: string): Section | undefined {
  return SECTIONS.find((section) =>
    [section.href, ...(section.includes ?? [])].some(
      (href) => path === href || path.startsWith(`${href}/`),
    ),
  );
}
