import { notFound } from 'next/navigation';
import { requireUser } from '@/app/_lib/current-user';
import { RunView } from '../_components/run-view';

export const metadata = { title: 'Patch run' };

export default async function PatchRunPage({ params }: PageProps<'/updates/[runId]'>) {
  const { runId } = await params;
  if (!/^[1-9]\d{0,8}$/.test(runId)) notFound();
  await requireUser(`/updates/${runId}`);
  return <RunView id={Number(runId)} />;
}
