import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { AlertTabs } from '../_components/alert-tabs';
import { ChannelList } from './_components/channel-list';

export const metadata = { title: 'Channels' };

export default async function ChannelsPage() {
  const user = await requireUser('/alerts/channels');
  const channels = await (await serverApi()).channels.list();
  return (
    <>
      <PageHeader title="Alerts" note="Where notifications are sent" />
      <AlertTabs />
      <ChannelList first={channels} mayChange={user.role === 'admin'} />
    </>
  );
}
