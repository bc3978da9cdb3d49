'use client';
import { statusLook } from '@/app/_components/ui/node-status';
import { Status } from '@/app/_components/ui/status';
import type { PastStanding } from '@/common/admin/history-view';

/** A node's status in a snapshot. */
export function HistoryStatus({ status }: { readonly status: PastStanding }) {
  if (status === 'unwatched') return <Status kind="unknown" word="Not seen" />;
  return <Status {...statusLook(status)} />;
}
