'use client';

import type { ReactNode } from 'react';
import { cx } from '@/app/_lib/cx';
import { formatCount } from '@/common/base/format';
import { counterOf } from '../counter';
import { useSummary } from '../problem-summary';
import { STATUS_TEXT } from '../ui/status';
import type { Section } from './sections';

/** The number that Overview shows for this section, hidden at zero. Handled alerts are grey. */
export function SectionBadge({
  section: { counted },
  className,
}: {
  section: Section;
  className: string;
}): ReactNode {
  const summary = useSummary();
  if (counted === undefined) return null;
  const { failing, text } = counterOf(summary[counted]);
  const { kind = 'pending' } = counterOf(summary[counted === 'alerts' ? 'unhandled' : counted]);
  if (failing === 0) return null;
  return (
    <span title={text} className={cx('text-small font-medium', STATUS_TEXT[kind], className)}>
      {formatCount(failing)}
      <span className="sr-only">{counted === 'alerts' ? ' open' : ' failing'}</span>
    </span>
  );
}
