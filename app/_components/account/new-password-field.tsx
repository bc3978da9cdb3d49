'use client';
import { useState } from 'react';
import { PasswordField } from '@/app/_components/ui/password-field';
import { cx } from '@/app/_lib/cx';
import { passwordError, passwordStrength } from '@/app/_lib/password-strength';

interface NewPasswordFieldProps {
  readonly label: string;
  readonly error?: string | undefined;
}

/** The `password` field with a strength indicator. */
export function NewPasswordField({ label, error }: NewPasswordFieldProps) {
  const [password, setPassword] = useState('');
  const strength = passwordStrength(password);
  return (
    <div className="flex flex-col gap-2">
      <PasswordField
        label={label}
        name="password"
        autoComplete="new-password"
        hint={strength.hint}
        error={error}
        onChange={(event) => setPassword(event.currentTarget.value)}
        validate={passwordError}
      />
      <StrengthMeter score={strength.score} />
    </div>
  );
}

/** Three bars. The adjacent hint is the text equivalent. */
function StrengthMeter({ score }: { score: 0 | 1 | 2 | 3 }) {
  return (
    <div aria-hidden className="flex gap-1">
      {[1, 2, 3].map((step) => (
        <span
          key={step}
          className={cx(
            'h-1 flex-1 rounded-full transition-colors',
            score >= step ? 'bg-accent' : 'bg-meter-track',
          )}
        />
      ))}
    </div>
  );
}
