import { requireUser } from '@/app/_lib/current-user';
import { UpdatesView } from './_components/updates-view';

export const metadata = { title: 'Updates' };

export default async function UpdatesPage() {
  await requireUser('/updates');
  return <UpdatesView />;
}
