'use client';
import { BellOff } from 'lucide-react';
import dynamic from 'next/dynamic';
import { type ReactElement, useState } from 'react';
import { Button, IconButton } from '@/app/_components/ui/button';
import type { SilenceStart } from './silence-form';

/** The form is loaded when it is first opened. */
export const SilenceDialog = dynamic(
  () => import('./silence-dialog').then((module) => module.SilenceDialog),
  { ssr: false },
);

interface SilenceButtonProps extends SilenceStart {
  /** Shows an icon whose label ends with this name. */
  readonly iconFor?: string;
}

/** Opens the silence form for some nodes, checks or items. */
export function SilenceButton({ iconFor, ...start }: SilenceButtonProps): ReactElement {
  const [isOpen, setOpen] = useState(false);
  const close = (): void => setOpen(false);
  const button = { icon: BellOff, onClick: () => setOpen(true) };
  return (
    <>
      {iconFor ? (
        <IconButton label={`Silence ${iconFor}`} {...button} />
      ) : (
        <Button {...button}>Silence</Button>
      )}
      {isOpen && <SilenceDialog starts={[start]} onDone={close} onClose={close} />}
    </>
  );
}
