'use client';
import { type FormEvent, useState } from 'react';
import { encode } from 'uqr';
import { CodeLine } from '@/app/_components/ui/code-line';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { TextField } from '@/app/_components/ui/text-field';
import { authErrorMessage, authRequest } from '@/app/_lib/auth-request';
import { cx } from '@/app/_lib/cx';
import { qrPath } from './qr-path';

const REFUSALS = {
  INVALID_CODE: 'Incorrect code. Check that the clock on your phone is accurate.',
};

interface ScanStepProps {
  /** `otpauth://totp/…`, see the Key Uri Format of Google Authenticator. */
  readonly address: string;
  readonly onProved: () => void;
  readonly onCancel: () => void;
}

/** Shows the secret as a QR code and verifies the first code. */
export function ScanStep({ address, onProved, onCancel }: ScanStepProps) {
  const [error, setError] = useState<string>();
  const [busy, setBusy] = useState(false);

  async function submit(event: FormEvent<HTMLFormElement>) {
    event.preventDefault();
    const code = String(new FormData(event.currentTarget).get('code')).replace(/\s/g, '');
    setBusy(true);
    const answer = await authRequest('/two-factor/verify-totp', { code });
    if (answer.ok) return onProved();
    setBusy(false);
    setError(authErrorMessage(answer, REFUSALS));
  }

  return (
    <DialogForm
      method="post"
      onSubmit={(event) => void submit(event)}
      does="Turn on"
      saving={{ isPending: busy, error: error === undefined ? null : { message: error } }}
      onCancel={onCancel}
    >
      <div className="flex flex-col gap-4 sm:flex-row">
        <QrCode
          text={address}
          label="QR code for your authenticator app"
          className="size-44 shrink-0"
        />
        <div className="flex min-w-0 flex-1 flex-col gap-3">
          <p className="text-ink-2">
            Scan this QR code with your authenticator app. The app shows a new six-digit code every
            30 seconds.
          </p>
          <Disclosure summary="No camera?">
            <p className="my-2 text-ink-2">Enter this key in the app (time-based, 6 digits):</p>
            <CodeLine wrapped text={secretOf(address)} copyLabel="Copy key" />
          </Disclosure>
        </div>
      </div>
      <TextField
        label="Authentication code"
        name="code"
        inputMode="numeric"
        autoComplete="one-time-code"
        spellCheck={false}
        required
        hint="Enter a valid code to finish setup."
      />
    </DialogForm>
  );
}

function secretOf(address: string): string {
  return new URL(address).searchParams.get('secret') ?? '';
}

interface QrCodeProps {
  readonly text: string;
  /** Accessible label. */
  readonly label: string;
  readonly className?: string;
}

/** Dark on light in both themes for scanning, with a four-module quiet zone (ISO 18004). */
function QrCode({ text, label, className }: QrCodeProps) {
  const { data, size } = encode(text, { ecc: 'M', border: 4 });
  return (
    <svg
      role="img"
      aria-label={label}
      viewBox={`0 0 ${size} ${size}`}
      shapeRendering="crispEdges"
      className={cx('block rounded-md', className)}
    >
      <rect width={size} height={size} fill="#ffffff" />
      <path d={qrPath(data)} fill="#000000" />
    </svg>
  );
}
