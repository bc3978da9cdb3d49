'use client';
import { X } from 'lucide-react';
import { type ReactNode, useEffect, useId, useRef } from 'react';
import { cx } from '@/app/_lib/cx';
import { IconButton } from './button';

interface DialogProps {
  readonly title: string;
  readonly onClose: () => void;
  readonly children: ReactNode;
  /** Visually hides the title, as in the palette. */
  readonly bare?: boolean;
  readonly className?: string;
}

/**
 * A native modal dialog, which traps and restores focus and closes on Escape. Render it only while
 * open. On phones it is a bottom sheet.
 */
export function Dialog({ title, onClose, children, bare = false, className }: DialogProps) {
  const element = useRef<HTMLDialogElement>(null);
  const id = useId();

  useEffect(() => {
    const dialog = element.current;
    const before = document.activeElement;
    if (dialog?.open === false) dialog.showModal();
    // Focus a form's first field instead of the close button.
    dialog
      ?.querySelector<HTMLElement>('input:not([type=radio]), input:checked, select, textarea')
      ?.focus();
    return () => {
      dialog?.close();
      if (before instanceof HTMLElement) before.focus();
    };
  }, []);

  useEffect(() => {
    const dialog = element.current;
    // Backdrop click is only a shortcut; Escape and the close button are the accessible options.
    const onClick = (event: MouseEvent) => event.target === dialog && onClose();
    dialog?.addEventListener('click', onClick);
    return () => dialog?.removeEventListener('click', onClick);
  }, [onClose]);

  return (
    <dialog
      ref={element}
      aria-labelledby={id}
      onCancel={(event) => {
        event.preventDefault();
        onClose();
      }}
      className={cx(
        'm-0 max-h-[85dvh] w-full max-w-none animate-arrive overflow-hidden rounded-lg bg-raised p-0 text-ink shadow-raised max-sm:top-auto max-sm:bottom-0 max-sm:rounded-b-none sm:mx-auto sm:mt-[12vh]',
        className ?? 'sm:max-w-lg',
      )}
    >
      <div className="flex max-h-[85dvh] flex-col">
        <header
          className={bare ? 'sr-only' : 'flex items-center border-b border-line py-2 pr-2 pl-4'}
        >
          <h2 id={id} className="font-medium">
            {title}
          </h2>
          {!bare && <IconButton label="Close" icon={X} onClick={onClose} className="ml-auto" />}
        </header>
        <div className="min-h-0 overflow-y-auto has-data-dialog-footer:scroll-pb-20">
          {children}
        </div>
      </div>
    </dialog>
  );
}

/** A dialog's buttons, which stay visible while it scrolls. Place it last in content with `p-4`. */
export function DialogFooter({ children }: { children: ReactNode }) {
  return (
    <div
      data-dialog-footer
      className="sticky bottom-0 z-20 -mx-4 -mb-4 flex flex-wrap items-center justify-end gap-2 border-t border-line bg-raised px-4 py-3"
    >
      {children}
    </div>
  );
}
