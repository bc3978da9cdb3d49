'use client';
import { useEffect } from 'react';
import './globals.css';

interface GlobalErrorProps {
  readonly retry: () => void;
}

/** Shown when the root layout fails. Depends only on the stylesheet. */
export default function GlobalError({ retry }: GlobalErrorProps) {
  useEffect(() => {
    const dark = matchMedia('(prefers-color-scheme: dark)').matches;
    document.documentElement.dataset.theme = dark ? 'dark' : 'light';
  }, []);
  return (
    <html lang="en">
      <body>
        <title>Failed · OpsBro</title>
        <main className="mx-auto flex min-h-dvh max-w-md flex-col items-start justify-center gap-4 px-4">
          <h1 className="text-title font-medium tracking-tight">OpsBro failed to load</h1>
          <p className="text-ink-2">
            The page failed to render. Agents continue to collect data. See the server log for
            details.
          </p>
          <button
            type="button"
            onClick={retry}
            className="h-9 rounded-md border border-line-strong bg-surface px-3 font-medium"
          >
            Try again
          </button>
        </main>
      </body>
    </html>
  );
}
