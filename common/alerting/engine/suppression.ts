import { limitText } from './hourly-limit';

/** A notification that waits for a channel's next digest. */
export interface Withheld {
  readonly channelId: string;
  readonly hourlyMax: number;
  readonly untilMs: number;
}

/** Why a problem's notifications are suppressed or delayed. */
export type Suppression =
  | {
      readonly by: 'silence';
      readonly silenceId: string;
      readonly kind: 'silence' | 'maintenance';
      readonly who: string;
      readonly reason: string;
      readonly untilMs: number;
    }
  | {
      readonly by: 'acknowledgement';
      readonly who: string;
      readonly comment: string;
      /** Null for as long as the incident is open. */
      readonly untilMs: number | null;
    }
  /** Its node is down or has just returned, or all of its relays are down. */
  | {
      readonly by: 'node-down' | 'node-returned' | 'relays-down';
      readonly untilMs: number | null;
    }
  /** A required role is failing or has just recovered. */
  | {
      readonly by: 'dependency';
      readonly role: string;
      /** `mysql.answers is critical on db-1` */
      readonly cause: string;
      readonly untilMs: number | null;
    }
  /** All of its parents have failed, or one has just recovered. */
  | {
      readonly by: 'unreachable';
      /** The name of the failed node or monitor at the top of the chain. */
      readonly parent: string;
      readonly untilMs: number | null;
    }
  /** Its parents have had no result since it failed. */
  | { readonly by: 'parent-check'; readonly untilMs: number }
  /** It has never had a result. */
  | { readonly by: 'setup' }
  /** Its fault, such as a failing collector or a stopped service, has already been notified. */
  | { readonly by: 'collector' }
  /** `channels` is set if no route could help, because there is no enabled channel. */
  | { readonly by: 'no-route'; readonly channels?: 'none' | 'disabled' }
  /** Its routes are outside their active hours. */
  | { readonly by: 'other-hours' }
  /** The routed channels require a higher severity or no longer exist. */
  | { readonly by: 'no-channel' }
  /** The group wait, a later escalation step, or the hourly limit of some channels. */
  | {
      readonly by: 'gathering';
      readonly untilMs: number;
      readonly withheld?: readonly Withheld[];
    };

export type SilenceSuppression = Extract<Suppression, { by: 'silence' }>;

/** The channels whose hourly limit withholds a problem. */
export function withheldBy(hold: Suppression | null): readonly Withheld[] {
  return (hold?.by === 'gathering' && hold.withheld) || [];
}

/** Whether the suppression is deliberate or caused by another problem. */
export function isIntentional({ by }: Suppression): boolean {
  return !['setup', 'no-route', 'no-channel', 'other-hours', 'gathering', 'parent-check'].includes(
    by,
  );
}

const NO_ROUTE_TEXTS = {
  none: 'no channel yet',
  disabled: 'every channel is disabled',
  some: 'no route matches',
} as const;

/**
 * `silenced until 14:00 by ada: upgrade`
 * @param timeOf formats a time in the user's time zone
 */
export function suppressionText(hold: Suppression, timeOf: (atMs: number) => string): string {
  switch (hold.by) {
    case 'silence': {
      const what = hold.kind === 'maintenance' ? 'in maintenance' : 'silenced';
      return `${what} until ${timeOf(hold.untilMs)} by ${hold.who}: ${hold.reason}`;
    }
    case 'acknowledgement':
      return acknowledgementText(hold, timeOf);
    case 'node-down':
      return 'node is down';
    case 'node-returned':
      return `node recovered; alerting resumes at ${timeOf(hold.untilMs ?? 0)}`;
    case 'relays-down':
      return 'all relays in its zone are down';
    case 'dependency':
      return hold.untilMs === null
        ? `it depends on ${hold.role}, where ${hold.cause}`
        : `dependency ${hold.role} recovered; alerting resumes at ${timeOf(hold.untilMs)}`;
    case 'unreachable':
      return hold.untilMs === null
        ? `unreachable behind ${hold.parent}`
        : `parent ${hold.parent} recovered; alerting resumes at ${timeOf(hold.untilMs)}`;
    case 'parent-check':
      return `its parents are checked first, until ${timeOf(hold.untilMs)} at the latest`;
    case 'setup':
      return 'it needs set-up before it can give its first result';
    case 'collector':
      return 'covered by the notification about the same fault';
    case 'no-route':
      return NO_ROUTE_TEXTS[hold.channels ?? 'some'];
    case 'other-hours':
      return 'outside the active hours of all matching routes';
    case 'no-channel':
      return 'no channel on its routes accepts this alert';
    case 'gathering':
      return waitText(hold.untilMs, withheldBy(hold), timeOf);
  }
}

function acknowledgementText(
  { who, comment, untilMs }: Extract<Suppression, { by: 'acknowledgement' }>,
  timeOf: (atMs: number) => string,
): string {
  const until = untilMs === null ? '' : ` until ${timeOf(untilMs)}`;
  return `acknowledged${until} by ${who}${comment === '' ? '' : `: ${comment}`}`;
}

function waitText(
  untilMs: number,
  [withheld]: readonly Withheld[],
  timeOf: (atMs: number) => string,
): string {
  if (withheld === undefined) return `notification scheduled for ${timeOf(untilMs)}`;
  // Times are shown to the minute.
  const byMs = Math.ceil(withheld.untilMs / 60_000) * 60_000;
  return `withheld by the channel ${limitText(withheld.hourlyMax)}; due by ${timeOf(byMs)}`;
}
