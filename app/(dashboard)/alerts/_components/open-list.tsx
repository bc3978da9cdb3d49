import { SearchX } from 'lucide-react';
import { Button } from '@/app/_components/ui/button';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { cx } from '@/app/_lib/cx';
import type { OpenIncidentPage } from '@/common/alerting/incident';
import { formatPlural } from '@/common/base/format';
import { type AlertParams, isFiltered, NO_FILTER } from './alert-params';
import { IncidentList } from './incident-list';
import { NoAlerts } from './no-alerts';
import type { AlertChange } from './use-alert-params';
import type { AlertSelection } from './use-selection';

interface OpenListProps {
  readonly page: OpenIncidentPage;
  readonly isOld: boolean;
  readonly params: AlertParams;
  readonly onChange: (change: AlertChange) => void;
  readonly onHold: (held: boolean) => void;
  readonly picked: AlertSelection;
  readonly mayAct: boolean;
}

/** A page of open alerts, or an empty state that shows why it can be trusted. */
export function OpenList(props: OpenListProps) {
  const { page, isOld, params, onChange, onHold, picked, mayAct } = props;
  const isEmpty = page.rows.length === 0;
  return (
    <>
      <section
        aria-label="Open alerts"
        aria-busy={isOld}
        onPointerEnter={() => onHold(true)}
        onPointerLeave={() => onHold(false)}
        className={cx(
          'min-w-0 rounded-lg border border-line bg-surface transition-opacity',
          isOld && 'opacity-60',
        )}
      >
        {!isEmpty && <IncidentList page={page} picked={picked} mayAct={mayAct} />}
        {isEmpty && !isFiltered(params) && <NoAlerts />}
        {isEmpty && isFiltered(params) && (
          <EmptyState
            icon={SearchX}
            title="No matching open alerts"
            action={<Button onClick={() => onChange(NO_FILTER)}>Clear filters</Button>}
          />
        )}
      </section>
      <AlertPager page={page} after={params.after} onAfter={(after) => onChange({ after })} />
    </>
  );
}

interface AlertPagerProps {
  readonly page: Pick<OpenIncidentPage, 'rows' | 'total' | 'next'>;
  /** Page cursor; null for the first page. */
  readonly after: string | null;
  readonly onAfter: (after: string | null) => void;
}

/** Pagination, hidden if there is only one page. */
function AlertPager({ page, after, onAfter }: AlertPagerProps) {
  if (after === null && page.next === null) return null;
  return (
    <nav aria-label="Pages" className="flex items-center gap-2 text-ink-2">
      {after !== null && <Button onClick={() => onAfter(null)}>First</Button>}
      {page.next !== null && <Button onClick={() => onAfter(page.next)}>Next</Button>}
      <span>
        {page.rows.length} of {formatPlural(page.total, 'alert')}
      </span>
    </nav>
  );
}
