import { MissingPermission } from '@/app/_components/missing-permission';
import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { ExecForm } from './_components/exec-form';
import { RecentRuns } from './_components/recent-runs';
import { RunResults } from './_components/run-results';

export const metadata = { title: 'Run a command' };

export default async function ExecPage({ searchParams }: PageProps<'/exec'>) {
  const user = await requireUser('/exec');
  const { role, grants } = user;
  const { run } = await searchParams;
  return (
    <>
      <PageHeader
        title="Run a command"
        trail={[{ href: '/nodes', label: 'Nodes' }]}
        note="Each node runs only the commands that its host allows."
      />
      {role !== 'viewer' && grants.includes('exec') ? (
        <>
          <ExecForm />
          {typeof run === 'string' && <RunResults key={run} id={run} />}
          <RecentRuns />
        </>
      ) : (
        <MissingPermission grant="exec" />
      )}
    </>
  );
}
