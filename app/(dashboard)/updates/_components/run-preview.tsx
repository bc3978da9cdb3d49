'use client';

import { useMutation } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { type ReactElement, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { CheckField } from '@/app/_components/ui/check-field';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { ExactTime } from '@/app/_components/ui/exact-time';
import { FormError } from '@/app/_components/ui/form-error';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { WarningList } from '@/app/_components/ui/warning-list';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural, NOT_KNOWN } from '@/common/base/format';
import {
  type PatchPlan,
  type PatchPreview,
  type PreviewHost,
  waveText,
} from '@/common/patching/patch-run';

const NAMES_SHOWN = 6;

export function RunPreview({
  plan,
  preview,
}: {
  plan: PatchPlan;
  preview: PatchPreview;
}): ReactElement {
  const { hosts, singleRoles, warnings } = preview;
  const router = useRouter();
  const [downtimeRoles, setDowntimeRoles] = useState<string[]>([]);
  const start = useMutation(
    useTRPC().patches.start.mutationOptions({
      onSuccess: ({ id }) => router.push(`/updates/${id}`),
    }),
  );
  const count = hosts.filter(({ wave }) => wave > 0).length;
  return (
    <Card title="Preview" flush>
      <Table caption="Hosts in order" className="cards-on-phones">
        <TableHead columns={['Host', 'Wave', 'Services', 'Packages']} />
        <tbody>
          {hosts.map((host) => (
            <tr key={host.nodeId} className="[overflow-wrap:anywhere]">
              <RowTh className="font-medium">{host.name}</RowTh>
              <Td label="Wave" className="whitespace-nowrap">
                {waveText(host.wave)}
              </Td>
              <Td label="Services">{host.roles.join(', ') || NOT_KNOWN}</Td>
              <Td className="sm:w-1/2">
                {host.wave > 0 && <Packages host={host} />}
                {host.note !== '' && <p className="text-warning">{host.note}</p>}
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
      <div className="flex flex-col gap-3 p-4">
        {preview.nextMs !== null && (
          <p>
            First window: <ExactTime atMs={preview.nextMs} />
          </p>
        )}
        <WarningList warnings={warnings} />
        {singleRoles.map((role) => (
          <CheckField
            key={role}
            label={`Allow downtime of ${role}, which has only one member`}
            checked={downtimeRoles.includes(role)}
            onChange={(isOn) =>
              setDowntimeRoles(
                isOn ? [...downtimeRoles, role] : downtimeRoles.filter((one) => one !== role),
              )
            }
          />
        ))}
        <FormError>{start.error?.message}</FormError>
        <Button
          variant="primary"
          className="self-start"
          busy={start.isPending || start.isSuccess}
          disabled={count === 0 || downtimeRoles.length < singleRoles.length}
          onClick={() => start.mutate({ ...plan, downtimeRoles })}
        >
          {plan.window === null ? 'Start on' : 'Schedule for'} {formatPlural(count, 'host')}
        </Button>
      </div>
    </Card>
  );
}

function Packages({ host: { packages } }: { host: PreviewHost }): ReactElement {
  if (packages.length === 0) return <p className="text-ink-3">None reported</p>;
  if (packages.length <= NAMES_SHOWN) return <p>{packages.join(', ')}</p>;
  return (
    <Disclosure summary={formatPlural(packages.length, 'package')}>
      {packages.join(', ')}
    </Disclosure>
  );
}
