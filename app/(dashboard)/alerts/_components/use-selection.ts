'use client';
import { useState } from 'react';
import { useHotkey } from '@/app/_lib/hotkeys';

export interface AlertSelection {
  /** Selected IDs that are still listed. */
  readonly selected: ReadonlySet<string>;
  readonly toggle: (id: string) => void;
  /** Selects all, or clears a full selection. */
  readonly toggleAll: () => void;
  readonly clear: () => void;
  /** Action targets: the selection, or else the focused alert. */
  readonly targetIds: () => readonly string[];
}

/** Alert selection by click or `x`. `j` and `k` move the focus. */
export function useSelection(ids: readonly string[]): AlertSelection {
  const [chosen, setChosen] = useState<ReadonlySet<string>>(new Set());
  const selected = new Set(ids.filter((id) => chosen.has(id)));
  const toggle = (id: string) => {
    const next = new Set(selected);
    if (!next.delete(id)) next.add(id);
    setChosen(next);
  };
  useHotkey('j', 'Next alert', () => moveFocus(1));
  useHotkey('k', 'Previous alert', () => moveFocus(-1));
  useHotkey('x', 'Select the alert', () => {
    const id = focused();
    if (id !== undefined) toggle(id);
  });
  return {
    selected,
    toggle,
    toggleAll: () => setChosen(new Set(selected.size < ids.length ? ids : [])),
    clear: () => setChosen(new Set()),
    targetIds() {
      const id = focused();
      if (selected.size > 0) return [...selected];
      return id === undefined ? [] : [id];
    },
  };
}

/** Focus moves between links, so Enter opens the focused alert. */
function linksOfAlerts(): readonly HTMLElement[] {
  return [...document.querySelectorAll<HTMLElement>('a[data-alert]')];
}

function focused(): string | undefined {
  const row = document.activeElement?.closest('tr');
  return row?.querySelector<HTMLElement>('a[data-alert]')?.dataset.alert;
}

function moveFocus(step: 1 | -1): void {
  const links = linksOfAlerts();
  const now = links.findIndex((link) => link.dataset.alert === focused());
  const next = now < 0 ? links[0] : links[now + step];
  next?.focus();
  next?.scrollIntoView({ block: 'nearest' });
}
