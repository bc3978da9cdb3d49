/** A key or two-key sequence: `g o`, `/`, `?`, `mod+k` (⌘ or Ctrl). */
export type Keys = string;

/** The relevant fields of a keyboard event. */
export interface Press {
  readonly key: string;
  readonly ctrlKey: boolean;
  readonly metaKey: boolean;
  readonly altKey: boolean;
}

/** A key press in `Keys` notation; undefined if left to the browser or text input. */
export function strokeOf({ key, ctrlKey, metaKey, altKey }: Press): string | undefined {
  if (altKey || key.length !== 1) return undefined;
  return ctrlKey || metaKey ? `mod+${key.toLowerCase()}` : key;
}

/**
 * Matches a keystroke, given the previous one.
 * @returns `run` for a complete shortcut; `pending` for the first key of a sequence
 */
export function readStroke(
  pending: string,
  stroke: string,
  known: readonly Keys[],
): { readonly run?: Keys; readonly pending: string } {
  const both = pending === '' ? stroke : `${pending} ${stroke}`;
  for (const keys of [both, stroke]) {
    if (known.includes(keys)) return { run: keys, pending: '' };
    if (known.some((other) => other.startsWith(`${keys} `))) return { pending: keys };
  }
  return { pending: '' };
}
