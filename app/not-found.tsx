import { Wordmark } from './_components/shell/logo';
import { ButtonLink } from './_components/ui/button';

export const metadata = { title: 'Not found' };

export default function NotFound() {
  return (
    <main className="mx-auto flex min-h-dvh max-w-sm flex-col items-start justify-center gap-4 px-4">
      <Wordmark />
      <div>
        <h1 className="text-title font-medium tracking-tight">Page not found</h1>
        <p className="mt-1 text-ink-2">The URL may be wrong, or the page may have been removed.</p>
      </div>
      <ButtonLink href="/">Go to the Overview</ButtonLink>
    </main>
  );
}
