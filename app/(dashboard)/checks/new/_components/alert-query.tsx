import { type ReactElement, useId } from 'react';
import { QueryEditor } from '@/app/_components/editor/query-editor';
import { cx } from '@/app/_lib/cx';

interface AlertQueryProps {
  readonly value: string;
  readonly error: string | undefined;
  readonly onChange: (value: string) => void;
}

/** The query of a fleet-wide alert. */
export function AlertQuery({ value, error, onChange }: AlertQueryProps): ReactElement {
  const id = useId();
  return (
    <div className="flex flex-col gap-1.5">
      <p aria-hidden className="font-medium">
        PromQL query
      </p>
      <QueryEditor
        label="PromQL query"
        describedBy={id}
        isInvalid={error !== undefined}
        value={value}
        onChange={onChange}
      />
      <p id={id} className={cx('text-small', error === undefined ? 'text-ink-3' : 'text-critical')}>
        {error ?? 'The server evaluates it every 15 seconds. Each resulting series can alert.'}
      </p>
    </div>
  );
}
