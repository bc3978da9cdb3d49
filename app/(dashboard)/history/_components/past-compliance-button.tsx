'use client';
import { CalendarClock } from 'lucide-react';
import { useRouter } from 'next/navigation';
import { type ReactElement, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { MomentDialog } from './moment-dialog';

/** Opens Compliance as it was at a chosen time. */
export function PastComplianceButton({ label }: { readonly label: string }): ReactElement {
  const [choosing, setChoosing] = useState(false);
  const router = useRouter();
  return (
    <>
      <Button icon={CalendarClock} onClick={() => setChoosing(true)}>
        {label}
      </Button>
      {choosing && (
        <MomentDialog
          onMoment={(atMs) => router.push(`/compliance?at=${atMs}`)}
          onClose={() => setChoosing(false)}
        />
      )}
    </>
  );
}
