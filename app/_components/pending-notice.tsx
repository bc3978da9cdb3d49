import Link from 'next/link';

/** Explains why a saved change is not active yet. */
export function PendingNotice({ pending }: { pending: string | undefined }) {
  if (!pending) return null;
  return (
    <p role="status" className="rounded-md bg-warning-tint px-3 py-2 text-warning">
      Saved, but not active yet. {pending}{' '}
      <Link href="/deployments" className="underline">
        Show deployments
      </Link>
    </p>
  );
}
