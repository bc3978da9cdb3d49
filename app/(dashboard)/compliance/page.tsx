import { requireUser } from '@/app/_lib/current-user';
import { pastMoment } from '@/app/_lib/past-moment';
import { serverApi } from '@/app/_lib/server-api';
import { serverNowMs } from '@/app/_lib/server-now';
import { ComplianceView } from './_components/compliance-view';
import { ComplianceHistoryView } from './_components/past-compliance-view';

export const metadata = { title: 'Compliance' };

export default async function CompliancePage({ searchParams }: PageProps<'/compliance'>) {
  const user = await requireUser('/compliance');
  const api = await serverApi();
  const { at, group = '' } = await searchParams;
  const atMs = pastMoment(at, serverNowMs());
  if (atMs !== undefined) {
    return <ComplianceHistoryView past={await api.history.compliance({ atMs, rulesOnly: true })} />;
  }
  const firstGroup = String(group).slice(0, 128);
  return (
    <ComplianceView
      first={await api.compliance.overview({ rulesOnly: true, group: firstGroup })}
      firstGroup={firstGroup}
      firstSwitch={await api.compliance.killSwitch()}
      user={{ role: user.role, grants: user.grants }}
    />
  );
}
