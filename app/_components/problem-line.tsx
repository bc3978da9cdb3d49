import Link from 'next/link';
import type { ReactElement, ReactNode } from 'react';
import { cx } from '@/app/_lib/cx';
import type { AlertOfProblem } from '@/common/fleet/node';
import { RelativeTime } from './ui/relative-time';
import { StatusIcon, type StatusKind, textClass } from './ui/status';

export interface ProblemLook {
  readonly kind: StatusKind;
  readonly word: string;
  readonly isMuted: boolean;
}

interface ProblemLineProps {
  readonly look: ProblemLook;
  readonly title: string;
  readonly href: string;
  /** Where it is, or how to fix it. */
  readonly detail: string;
  readonly sinceMs: number | null;
  readonly alert: AlertOfProblem | undefined;
  /** Actions. */
  readonly children?: ReactNode;
}

/** A row of a list of problems: what is wrong, since when, and who was notified. */
export function ProblemLine(props: ProblemLineProps): ReactElement {
  const { look, title, href, detail, sinceMs, alert, children } = props;
  return (
    <li className="relative flex flex-wrap items-start gap-x-2.5 gap-y-1 px-4 py-2 transition-colors [overflow-wrap:anywhere] has-[>div>a:hover]:bg-hover">
      <StatusIcon kind={look.kind} isMuted={look.isMuted} className="mt-0.5" />
      <div className="min-w-0 flex-1">
        <Link
          href={href}
          prefetch={false}
          className={cx('after:absolute after:inset-0', look.isMuted && 'text-ink-2')}
        >
          {title.split('\n', 1)[0]}
        </Link>
        <p className="text-small text-ink-3">
          <span className={textClass(look)}>{look.word}</span>
          {sinceMs !== null && (
            <>
              {' · '}
              <RelativeTime atMs={sinceMs} className="relative whitespace-nowrap" />
            </>
          )}
          {detail !== '' && ` · ${detail}`}
          {alert && <WhoKnows {...alert} />}
        </p>
      </div>
      {children && (
        <span className="relative flex flex-wrap items-center gap-1 empty:hidden max-lg:basis-full max-lg:pl-6.5">
          {children}
        </span>
      )}
    </li>
  );
}

function WhoKnows({ notified, notice, isUndelivered }: AlertOfProblem): ReactElement {
  return (
    <span className={cx('block', isUndelivered ? 'text-critical' : 'text-ink-2')}>
      {notified.length === 0 ? 'Nobody was notified.' : `Notified ${notified.join(', ')}.`}
      {notice !== '' && ` ${notice.charAt(0).toUpperCase()}${notice.slice(1)}`}
    </span>
  );
}
