'use client';
import { type FormEvent, useState } from 'react';
import { Button, ButtonLink } from '@/app/_components/ui/button';
import { TextField } from '@/app/_components/ui/text-field';
import { focusError } from '@/app/_lib/focus-error';
import type { ReportedParameter } from '@/common/base/pack-descriptor';
import type { CheckDescriptor } from '@/common/monitoring/check-status';
import { durationText } from '../../../alerts/_components/duration-text';
import { applyValuesPath, type BacktestValues, FOR, readValues } from './backtest-values';

interface BacktestFormProps {
  /** Undefined if no node reported it. */
  readonly definition: CheckDescriptor | undefined;
  readonly offered: readonly ReportedParameter[];
  readonly tried: BacktestValues;
  readonly isBusy: boolean;
  readonly mayKeep: boolean;
  readonly onTry: (values: BacktestValues) => void;
}

/** Trial values for a check, which are not saved. Empty fields use the current value. */
export function BacktestForm({
  definition,
  offered,
  tried,
  isBusy,
  mayKeep,
  onTry,
}: BacktestFormProps) {
  const [values, setValues] = useState(tried);
  const [isTried, setIsTried] = useState(false);
  const { errors } = readValues(values, offered);
  const kept =
    definition === undefined || !mayKeep ? undefined : applyValuesPath(definition.pack, tried);
  const change = (name: string, value: string) => setValues({ ...values, [name]: value });
  const errorOf = (name: string) => (isTried ? errors[name] : undefined);

  function submit(event: FormEvent<HTMLFormElement>) {
    event.preventDefault();
    setIsTried(true);
    if (Object.keys(errors).length > 0) focusError(event.currentTarget);
    else onTry(values);
  }

  return (
    <form onSubmit={submit} noValidate className="flex flex-col gap-3">
      <div className="grid items-start gap-3 sm:grid-cols-2">
        {offered.map(({ name, value, unit, help }) => (
          <TextField
            key={name}
            label={name}
            name={`try-${name}`}
            title={help}
            autoComplete="off"
            placeholder={value}
            end={unit !== '' && <span className="pr-2 text-small text-ink-3">{unit}</span>}
            value={values[name] ?? ''}
            error={errorOf(name)}
            onChange={({ target }) => change(name, target.value)}
          />
        ))}
        <TextField
          label="Pending period"
          name="try-for"
          autoComplete="off"
          placeholder={definition === undefined ? '' : durationText(definition.forMs) || 'none'}
          value={values[FOR] ?? ''}
          error={errorOf(FOR)}
          onChange={({ target }) => change(FOR, target.value)}
        />
      </div>
      <div className="flex flex-wrap items-center gap-2">
        <Button type="submit" busy={isBusy && Object.keys(tried).length > 0}>
          Run backtest
        </Button>
        {Object.keys(tried).length > 0 && (
          <Button variant="quiet" onClick={() => onTry({})}>
            Reset
          </Button>
        )}
        {kept !== undefined && (
          <ButtonLink href={kept} title="Preview the changes before deploying">
            Use these values
          </ButtonLink>
        )}
        <span className="text-small text-ink-3">A backtest does not change the configuration.</span>
      </div>
    </form>
  );
}
