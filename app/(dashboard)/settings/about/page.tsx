import { Card } from '@/app/_components/ui/card';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { formatVersion } from '@/common/base/commit';

export const metadata = { title: 'About' };

export default async function AboutPage() {
  await requireUser('/settings/about');
  const api = await serverApi();
  const { version, commit, nodeVersion, database } = await api.health.server();
  return (
    <div className="grid items-start gap-5 lg:grid-cols-2">
      <Card flush title="This server">
        <dl className="divide-y divide-line">
          <Line name="OpsBro">{formatVersion(version, commit)}</Line>
          <Line name="Node.js">{nodeVersion}</Line>
          <Line name="Database">
            {database.kind === 'pglite' ? 'embedded' : 'external'}, {database.version}
          </Line>
          <Line name="Licence">MIT</Line>
        </dl>
      </Card>
      <Card title="Privacy and security">
        <ul className="flex flex-col gap-3 text-ink-2">
          <li>
            <strong className="font-medium text-ink">No outbound requests.</strong> No telemetry,
            update checks, or external fonts, scripts or images. Data leaves this host only if you
            configure it, and the content security policy enforces this in the browser.
          </li>
          <li>
            <strong className="font-medium text-ink">No inbound connections to agents.</strong>{' '}
            Agents connect to the server; the server never connects to agents.
          </li>
          <li>
            <strong className="font-medium text-ink">No external account.</strong> Users, sessions
            and agent data are stored only in this server’s database.
          </li>
        </ul>
      </Card>
    </div>
  );
}

function Line({ name, children }: { name: string; children: React.ReactNode }) {
  return (
    <div className="flex justify-between gap-4 px-4 py-2">
      <dt className="text-ink-2">{name}</dt>
      <dd className="text-right">{children}</dd>
    </div>
  );
}
