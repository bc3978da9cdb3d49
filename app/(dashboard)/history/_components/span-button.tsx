'use client';
import { CalendarClock } from 'lucide-react';
import dynamic from 'next/dynamic';
import { useRouter } from 'next/navigation';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';

const TimeDialog = dynamic(
  () => import('@/app/_components/chart/time-dialog').then((module) => module.TimeDialog),
  { ssr: false },
);

/** Selects the two times to compare. */
export function SpanButton({ fromMs, toMs }: { readonly fromMs: number; readonly toMs: number }) {
  const [choosing, setChoosing] = useState(false);
  const router = useRouter();
  return (
    <>
      <Button icon={CalendarClock} onClick={() => setChoosing(true)}>
        Change time range
      </Button>
      {choosing && (
        <TimeDialog
          time={{ kind: 'fixed', fromMs, toMs }}
          onTime={(time) => {
            if (time.kind === 'fixed') {
              router.push(`/history/changes?from=${time.fromMs}&to=${time.toMs}`);
            }
          }}
          onClose={() => setChoosing(false)}
        />
      )}
    </>
  );
}
