import { notFound } from 'next/navigation';
import { requireUser } from '@/app/_lib/current-user';

interface UnknownPageProps {
  readonly params: Promise<{ nowhere: string[] }>;
}

export const metadata = { title: 'Not found' };

/** Shows signed-in users a not-found page inside the app shell. */
export default async function UnknownPage({ params }: UnknownPageProps) {
  const { nowhere } = await params;
  await requireUser(`/${nowhere.join('/')}`);
  notFound();
}
