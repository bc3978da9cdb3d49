'use client';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { FormError } from '@/app/_components/ui/form-error';
import { requestReauth } from '@/app/_lib/reauth';
import { redirectToProvider } from '@/app/_lib/sign-in';

interface SingleSignOnProps {
  readonly provider: string;
  readonly isLinked: boolean;
}

/** Links an identity whose email address the provider does not mark as verified. */
export function SingleSignOnCard({ provider, isLinked }: SingleSignOnProps) {
  const [error, setError] = useState<string>();

  async function link(): Promise<void> {
    if (await requestReauth()) setError(await redirectToProvider('/settings/account'));
  }

  return (
    <Card title="Single sign-on">
      {isLinked ? (
        <p className="text-ink-2">This account is linked to {provider}.</p>
      ) : (
        <div className="flex flex-col items-start gap-4">
          <p className="text-ink-2">
            Link this account to sign in with {provider}. Both must use the same email address.
          </p>
          <FormError>{error}</FormError>
          <Button onClick={link}>Link {provider}</Button>
        </div>
      )}
    </Card>
  );
}
