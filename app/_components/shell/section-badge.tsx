'use client';

import type { ReactNode } from 'react';
import { cx } from '@/app/_lib/cx';
import { formatCount } from '@/common/base/format';
import { byHealth } from '@/common/base/health';
import { counterOf } from '../counter';
import { useSummary } from '../problem-summary';
import { STATUS_TEXT } from '../ui/status';
import type { Section } from './sections';

/** The sum of the numbers that Overview shows for this section, hidden at zero. */
export function SectionBadge({
  section: { counted },
  className,
}: {
  section: Section;
  className: string;
}): ReactNode {
  const summary = useSummary();
  if (counted === undefined) return null;
  const { attention, verb, look, text } = counterOf(
    counted.flatMap((name) => summary.sections[name]).sort(byHealth),
  );
  if (attention === 0 || look === undefined) return null;
  return (
    <span title={text} className={cx('text-small font-medium', STATUS_TEXT[look.kind], className)}>
      {formatCount(attention)}
      <span className="sr-only"> {verb}</span>
    </span>
  );
}
