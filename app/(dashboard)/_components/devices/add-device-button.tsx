'use client';
import { Plus } from 'lucide-react';
import dynamic from 'next/dynamic';
import { type ReactElement, useState } from 'react';
import { Button } from '@/app/_components/ui/button';

export const LazyDeviceDialog = dynamic(
  () => import('./device-dialog').then((module) => module.DeviceDialog),
  { ssr: false },
);

export function AddDeviceButton(): ReactElement {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button icon={Plus} onClick={() => setOpen(true)}>
        Add device
      </Button>
      {isOpen && <LazyDeviceDialog onClose={() => setOpen(false)} />}
    </>
  );
}
