'use client';
import { useSampleOutage } from '@/app/_lib/use-sample-outage';
import { StatusIcon } from '../ui/status';

/** Explains missing values and sparklines on every page. */
export function SampleStoreBanner() {
  const outage = useSampleOutage();
  if (outage === null) return null;
  return (
    <p
      role="alert"
      className="flex items-center gap-2 border-b border-line bg-warning-tint px-4 py-2 text-warning sm:px-6"
    >
      <StatusIcon kind="warning" />
      <span className="min-w-0 break-words">{outage}</span>
    </p>
  );
}
