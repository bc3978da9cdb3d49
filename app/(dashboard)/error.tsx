'use client';
import { Failure } from '../_components/failure';
import { ButtonLink } from '../_components/ui/button';

interface ErrorPageProps {
  readonly error: unknown;
  readonly retry: () => void;
}

/** Page error boundary. The app shell stays usable. */
export default function ErrorPage({ error, retry }: ErrorPageProps) {
  return (
    <>
      <h1 className="text-title font-medium tracking-tight">Failed to load this page</h1>
      <Failure error={error} retry={retry}>
        <ButtonLink href="/settings/health">Server health</ButtonLink>
      </Failure>
    </>
  );
}
