'use client';
import { type ComponentProps, type ReactElement, useState } from 'react';
import { Disclosure } from './disclosure';

type FormSectionProps = Omit<ComponentProps<typeof Disclosure>, 'open'> & {
  readonly hasError: boolean;
};

/** Optional fields. Each new error opens them, and correcting it does not close them. */
export function FormSection({ hasError, ...rest }: FormSectionProps): ReactElement {
  const [seen, setSeen] = useState({ hasError, count: Number(hasError) });
  if (seen.hasError !== hasError) setSeen({ hasError, count: seen.count + Number(hasError) });
  return <Disclosure key={seen.count} {...rest} open={seen.count > 0} />;
}
