import {
  Activity,
  Bell,
  BellOff,
  Boxes,
  ChartLine,
  CircleCheck,
  ClipboardCheck,
  FlaskConical,
  History,
  LayoutGrid,
  type LucideIcon,
  Network,
  Package,
  Server,
  Settings,
  SquareFunction,
  Tag,
} from 'lucide-react';

export interface Section {
  readonly href: string;
  readonly label: string;
  readonly icon: LucideIcon;
  /** Second key after `g`. */
  readonly key: string;
  /** Additional search terms. */
  readonly keywords?: string;
}

/** Navigation destinations. */
export const SECTIONS: readonly Section[] = [
  { href: '/', label: 'Overview', icon: LayoutGrid, key: 'o' },
  { href: '/nodes', label: 'Nodes', icon: Server, key: 'n' },
  {
    href: '/alerts',
    label: 'Alerts',
    icon: Bell,
    key: 'a',
    keywords: 'problems incidents notifications',
  },
  { href: '/checks', label: 'Checks', icon: CircleCheck, key: 'c' },
  {
    href: '/monitors',
    label: 'Monitors',
    icon: Activity,
    key: 'u',
    keywords: 'uptime http tcp dns ping heartbeat',
  },
  {
    href: '/dashboards',
    label: 'Metrics',
    icon: ChartLine,
    key: 'm',
    keywords: 'charts graphs dashboards explore series graphite',
  },
  {
    href: '/compliance',
    label: 'Compliance',
    icon: ClipboardCheck,
    key: 'i',
    keywords: 'rules drift audit score waivers baseline',
  },
  { href: '/packs', label: 'Packs', icon: Package, key: 'p', keywords: 'parameters collectors' },
  {
    href: '/timeline',
    label: 'Timeline',
    icon: History,
    key: 'e',
    keywords: 'events history changes what happened log',
  },
  { href: '/lab', label: 'Lab', icon: FlaskConical, key: 'l' },
  { href: '/settings', label: 'Settings', icon: Settings, key: 's' },
];

/** Includes subpages with their own shortcut and palette entry. */
export const PLACES: readonly Section[] = [
  ...SECTIONS,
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
  { href: '/nodes/roles', label: 'Roles', icon: Boxes, key: 'r', keywords: 'services health' },
  {
    href: '/nodes/topology',
    label: 'Topology',
    icon: Network,
    key: 't',
    keywords: 'cluster gossip members zones relays partition map',
  },
  {
    href: '/lab/functions',
    label: 'Expression functions',
    icon: SquareFunction,
    key: 'f',
    keywords: 'evaluator language reference documentation',
  },
];

/** Whether a path belongs to a section. */
export function isWithin(section: Section, path: string): boolean {
  return section.href === '/' ? path === '/' : `${path}/`.startsWith(`${section.href}/`);
}
