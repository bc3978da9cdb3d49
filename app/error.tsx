'use client';
import { Failure } from './_components/failure';
import { Wordmark } from './_components/shell/logo';

interface ErrorPageProps {
  readonly error: unknown;
  readonly retry: () => void;
}

/** Shown when the shell fails to render because the session lookup failed. */
export default function ErrorPage({ error, retry }: ErrorPageProps) {
  return (
    <main className="mx-auto flex min-h-dvh max-w-xl flex-col justify-center gap-6 px-4">
      <Wordmark />
      <h1 className="text-title font-medium tracking-tight">OpsBro failed to load</h1>
      <Failure error={error} retry={retry} />
    </main>
  );
}
