'use client';
import { Search } from 'lucide-react';
import { type KeyboardEvent, useEffect, useId, useRef, useState } from 'react';
import { useNodeRows } from '@/app/_lib/use-node-rows';
import type { Role } from '@/common/admin/user';
import type { NodeRow } from '@/common/fleet/node';
import { Dialog } from '../ui/dialog';
import { HealthLabel } from '../ui/node-health';
import type { PaletteItem } from './palette-item';
import { closeShellWindow } from './shell-window';
import { usePaletteItems } from './use-palette-items';

/** Searches named resources and actions, following the ARIA combobox pattern. */
export function Palette({ role }: { role: Role }) {
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  const [query, setQuery] = useState('');
  const [chosen, setChosen] = useState<string>();
  const items = usePaletteItems(query, role);
  const nodes = useNodeRows(items.flatMap(({ nodeId }) => nodeId ?? []));
  // The first item stays selected until an arrow key is pressed, even as results change.
  const current = items.find(({ key }) => key === chosen) ?? items[0];
  const optionId = (item: PaletteItem) => `${id}-${items.indexOf(item)}`;

  // Runs after the dialog opens and focuses its first element.
  useEffect(() => input.current?.focus(), []);

  function onKeyDown(event: KeyboardEvent) {
    if (event.key === 'Enter' && current !== undefined) run(current);
    else {
      const next = neighbour(items, current, event.key);
      if (next === undefined) return;
      setChosen(next.key);
      document.getElementById(optionId(next))?.scrollIntoView({ block: 'nearest' });
    }
    event.preventDefault();
  }

  return (
    <Dialog bare title="Search" onClose={closeShellWindow} className="sm:max-w-xl">
      <div className="sticky top-0 z-10 flex items-center gap-2.5 border-b border-line bg-raised px-4">
        <Search aria-hidden className="size-4 shrink-0 text-ink-3" strokeWidth={1.75} />
        <input
          ref={input}
          type="text"
          role="combobox"
          aria-label="Search nodes, checks, pages and actions"
          aria-expanded="true"
          aria-controls={`${id}-list`}
          aria-activedescendant={current && optionId(current)}
          aria-autocomplete="list"
          autoComplete="off"
          spellCheck={false}
          value={query}
          onChange={(event) => {
            setQuery(event.target.value);
            setChosen(undefined);
          }}
          onKeyDown={onKeyDown}
          placeholder="Search nodes, monitors, checks, rules and actions"
          className="h-12 w-full bg-transparent placeholder:text-ink-3 focus-visible:outline-none max-md:text-[16px]"
        />
      </div>
      <div id={`${id}-list`} role="listbox" aria-label="Results" className="p-1.5">
        {[...new Set(items.map(({ group }) => group))].map((group) => {
          const members = items.filter((item) => item.group === group);
          return (
            <fieldset key={group} aria-label={group} className="min-w-0">
              <p aria-hidden className="px-2.5 pt-2.5 pb-1 text-small text-ink-3">
                {group}
              </p>
              {members.map((item) => (
                <PaletteOption
                  key={item.key}
                  id={optionId(item)}
                  item={item}
                  node={nodes.get(item.nodeId ?? '')}
                  selected={item === current}
                  onPoint={() => setChosen(item.key)}
                  onRun={() => run(item)}
                />
              ))}
            </fieldset>
          );
        })}
      </div>
      <p role="status" className="px-4 pb-4 text-ink-3 empty:hidden">
        {items.every(({ group }) => group === 'Search elsewhere') && `No name matches “${query}”.`}
      </p>
    </Dialog>
  );
}

function run(item: PaletteItem): void {
  closeShellWindow();
  item.run();
}

function neighbour(
  items: readonly PaletteItem[],
  current: PaletteItem | undefined,
  key: string,
): PaletteItem | undefined {
  const now = current === undefined ? -1 : items.indexOf(current);
  if (key === 'ArrowDown') return items[(now + 1) % items.length];
  if (key === 'ArrowUp') return items.at(now <= 0 ? -1 : now - 1);
  return undefined;
}

interface PaletteOptionProps {
  readonly id: string;
  readonly item: PaletteItem;
  readonly node: NodeRow | undefined;
  readonly selected: boolean;
  readonly onPoint: () => void;
  readonly onRun: () => void;
}

/** A clickable result. Keyboard focus stays in the input. */
function PaletteOption({ id, item, node, selected, onPoint, onRun }: PaletteOptionProps) {
  const { icon: Icon, label, note, count } = item;
  return (
    <button
      type="button"
      id={id}
      role="option"
      aria-selected={selected}
      tabIndex={-1}
      onPointerMove={onPoint}
      onClick={onRun}
      className="flex h-9 w-full items-center gap-2.5 rounded-md px-2.5 text-left select-none aria-selected:bg-hover max-md:h-11"
    >
      <Icon aria-hidden className="size-4 shrink-0 text-ink-3" strokeWidth={1.75} />
      <span className="max-w-[60%] shrink-0 truncate">{label}</span>
      {note !== undefined && <span className="min-w-0 truncate text-ink-3">{note}</span>}
      {count !== undefined && (
        <span className="ml-auto text-small whitespace-nowrap text-ink-3">{count}</span>
      )}
      {node !== undefined && (
        <span className="ml-auto text-small">
          <HealthLabel node={node} />
        </span>
      )}
    </button>
  );
}
