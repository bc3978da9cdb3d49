import Link from 'next/link';
import type { ReactElement, ReactNode } from 'react';
import { Card } from '@/app/_components/ui/card';
import { Skeleton } from '@/app/_components/ui/skeleton';

interface SummaryCardProps {
  readonly title: string;
  readonly note: string | undefined;
  /** The page with the details. */
  readonly link: { readonly href: string; readonly label: string };
  readonly error: { readonly message: string } | null;
  /** `undefined` until the data has loaded. */
  readonly children: ReactNode;
}

/** A card that loads in the browser, so that the page does not wait for it. */
export function SummaryCard({
  title,
  note,
  link,
  error,
  children,
}: SummaryCardProps): ReactElement {
  return (
    <Card
      flush
      title={title}
      note={note}
      className="max-xl:order-1"
      actions={
        <Link
          href={link.href}
          prefetch={false}
          className="touch-target whitespace-nowrap text-small text-accent hover:underline"
        >
          {link.label}
        </Link>
      }
    >
      {error !== null && (
        <p className="px-4 py-3 text-warning">Failed to refresh: {error.message}</p>
      )}
      {children ?? (error === null && <Skeleton className="m-4 h-10" />)}
    </Card>
  );
}
