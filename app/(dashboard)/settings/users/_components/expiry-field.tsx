import type { ReactElement } from 'react';
import { TextField } from '@/app/_components/ui/text-field';
import { localText, readLocalTime, zoneName } from '@/app/_lib/local-time';

interface ExpiryFieldProps {
  readonly initialMs?: number | null;
  /** Null if the field is empty. */
  readonly onChange: (expiresMs: number | null) => void;
}

export function ExpiryField({ initialMs, onChange }: ExpiryFieldProps): ReactElement {
  return (
    <TextField
      label="Expires"
      name="expires"
      type="datetime-local"
      defaultValue={initialMs ? localText(initialMs).slice(0, 16) : ''}
      hint={`Optional, in ${zoneName()}. Sign-in, sessions and API tokens stop working then.`}
      onChange={({ target }) => onChange(target.value ? readLocalTime(target.value).atMs : null)}
    />
  );
}
