import { notFound } from 'next/navigation';
import { requireUser } from '@/app/_lib/current-user';

interface UnknownPageProps {
  readonly params: Promise<{ nowhere: string[] }>;
}

export const metadata = { title: 'Not found' };

/** Addresses that lead nowhere say so within the frame, to those who have signed in. */
export default async function UnknownPage({ params }: UnknownPageProps) {
  const { nowhere } = await params;
  await requireUser(`/${nowhere.join('/')}`);
  notFound();
}
