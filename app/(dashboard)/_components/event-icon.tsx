import {
  Activity,
  Bell,
  BellOff,
  CircleDot,
  CirclePause,
  CirclePlay,
  ClipboardCheck,
  Clock,
  Copy,
  FileCog,
  FilePen,
  Gauge,
  HardDriveDownload,
  KeyRound,
  Link2,
  Link2Off,
  LogIn,
  LogOut,
  type LucideIcon,
  Network,
  Package,
  PackageMinus,
  Play,
  PlugZap,
  Power,
  Server,
  ShieldQuestion,
  Square,
  Terminal,
  Unplug,
  UserPlus,
  UserRound,
  Users,
} from 'lucide-react';
import type { TimelineKind } from '@/common/fleet/timeline';

const ICONS: Readonly<Partial<Record<TimelineKind, LucideIcon>>> = {
  'agent-stopped': Square,
  'host-rebooted': Power,
  'collector-state': Gauge,
  'desired-state-applied': HardDriveDownload,
  'samples-lost': PackageMinus,
  'clock-jumped': Clock,
  'check-state': Activity,
  'rule-state': ClipboardCheck,
  'rule-fixed': ClipboardCheck,
  'fleet-paused': CirclePause,
  'fleet-resumed': CirclePlay,
  'generator-state': FileCog,
  'generator-wrote': FileCog,
  'package-changed': Package,
  'file-changed': FilePen,
  execution: Terminal,
  'group-added': Users,
  'group-removed': Users,
  'member-died': Unplug,
  'member-returned': PlugZap,
  'member-left': LogOut,
  'member-twice': Copy,
  'node-enrolled': LogIn,
  'node-pending': ShieldQuestion,
  'node-approved': LogIn,
  'node-quarantined': Copy,
  'node-settled': LogIn,
  'node-revoked': Link2Off,
  'node-removed': Link2Off,
  'node-returned': Link2,
  'node-silent': Link2Off,
  'node-edited': FilePen,
  'node-clock': Clock,
  'configuration-pushed': Package,
  'node-key-rotated': KeyRound,
  'user-created': UserPlus,
};

/** Fallback icons, keyed by the first word of the event kind. */
const NOUN_ICONS: Readonly<Record<string, LucideIcon>> = {
  agent: Play,
  member: Network,
  node: Server,
  user: UserRound,
  incident: Bell,
  silence: BellOff,
  token: KeyRound,
  server: Server,
};

/** Icon for an event kind. The adjacent text gives the details. */
export function EventIcon({ kind }: { kind: TimelineKind }) {
  const Icon = iconOf(kind);
  return <Icon aria-hidden className="mt-0.5 size-4 shrink-0 text-ink-3" strokeWidth={1.75} />;
}

/** The database may hold kinds that this version no longer writes, or does not write yet. */
function iconOf(kind: TimelineKind): LucideIcon {
  const own = Object.hasOwn(ICONS, kind) ? ICONS[kind] : undefined;
  const noun = kind.split('-', 1)[0] ?? '';
  return own ?? (Object.hasOwn(NOUN_ICONS, noun) ? NOUN_ICONS[noun] : undefined) ?? CircleDot;
}
