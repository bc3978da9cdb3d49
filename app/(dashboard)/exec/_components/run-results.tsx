'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { FormError } from '@/app/_components/ui/form-error';
import { OutputText } from '@/app/_components/ui/output-text';
import { Status, type StatusKind } from '@/app/_components/ui/status';
import { useTRPC } from '@/app/_lib/trpc';
import { useRefetch } from '@/app/_lib/use-refetch';
import { type ResultGroup, resultText } from '@/common/fleet/exec';

const KINDS: Readonly<Record<ResultGroup['state'], StatusKind>> = {
  ok: 'ok',
  pending: 'pending',
  running: 'pending',
  skipped: 'pending',
  cancelled: 'warning',
  failed: 'critical',
  'timed-out': 'critical',
  refused: 'critical',
  lost: 'unknown',
  'no-response': 'unknown',
};

export function RunResults({ id }: { id: string }) {
  const trpc = useTRPC();
  const { data, error, refetch } = useQuery(trpc.exec.get.queryOptions({ id }, { retry: false }));
  const cancel = useMutation(trpc.exec.cancel.mutationOptions());
  const isRunning = data?.isFinished === false;
  useRefetch(refetch, isRunning && 1_000);
  return (
    <Card
      title="Results"
      note={data && (isRunning ? 'running' : 'finished')}
      actions={
        isRunning && (
          <Button
            variant="danger"
            busy={cancel.isPending || cancel.isSuccess}
            onClick={() => cancel.mutate({ id })}
          >
            Cancel run
          </Button>
        )
      }
    >
      <div className="flex flex-col gap-4 [overflow-wrap:anywhere]">
        <FormError>{(error ?? cancel.error)?.message}</FormError>
        {data && <code className="font-mono">{data.command}</code>}
        {data?.groups.map((group) => (
          <div key={group.nodes[0]?.id} className="flex flex-col gap-2">
            <p className="flex flex-wrap gap-x-3">
              <Status kind={KINDS[group.state]} word={resultText({ ...group, reason: '' })} />
              <span className="font-medium">{group.nodes.map(({ name }) => name).join(', ')}</span>
            </p>
            {group.reason !== '' && <p className="text-ink-2">{group.reason}</p>}
            {group.stdout !== '' && <OutputText text={group.stdout} />}
            {group.stderr !== '' && <p className="text-small text-ink-3">Standard error</p>}
            {group.stderr !== '' && <OutputText text={group.stderr} />}
            {group.isTruncated && <p className="text-warning">The output was truncated.</p>}
          </div>
        ))}
      </div>
    </Card>
  );
}
