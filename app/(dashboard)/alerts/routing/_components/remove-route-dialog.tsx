'use client';
import { useMutation } from '@tanstack/react-query';
import { RemoveDialog } from '@/app/_components/ui/remove-dialog';
import { useTRPC } from '@/app/_lib/trpc';
import type { RouteRow } from '@/common/alerting/route-view';
import { matchingText } from './prepare-routes';

interface RemoveRouteDialogProps {
  readonly route: RouteRow;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

/** Confirms removal; its alerts fall through to later routes. */
export function RemoveRouteDialog({ route, onDone, onClose }: RemoveRouteDialogProps) {
  const trpc = useTRPC();
  const remove = useMutation(trpc.routes.remove.mutationOptions({ onSuccess: onDone }));
  const { id, name, matching } = route;
  return (
    <RemoveDialog
      name={name}
      removal={remove}
      onConfirm={() => remove.mutate({ id })}
      onClose={onClose}
    >
      <p>
        At present, {matchingText(matching)}. After removal, alerts fall through to later routes. If
        none matches, no notification is sent.
      </p>
    </RemoveDialog>
  );
}
