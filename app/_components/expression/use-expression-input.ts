'use client';
import { type KeyboardEvent, useRef, useState } from 'react';
import {
  accepted,
  type CompletionContext,
  completionAt,
  type Suggestion,
} from './prepare-completion';

export interface ExpressionInputOptions {
  readonly value: string;
  readonly onChange: (value: string) => void;
  readonly caret: number;
  readonly onCaret: (caret: number) => void;
  /** Suggestions at the caret. */
  readonly offers: readonly Suggestion[];
  /** Called on Enter. If omitted, Enter inserts a newline. */
  readonly onSubmit?: () => void;
  /** Finds the completion context. Defaults to expression syntax. */
  readonly find?: (text: string, caret: number) => CompletionContext | undefined;
}

/** Keyboard handling for navigating suggestions, accepting one and evaluating. */
export function useExpressionInput(props: ExpressionInputOptions) {
  const { value, onChange, caret, onCaret, onSubmit, find = completionAt } = props;
  const area = useRef<HTMLTextAreaElement>(null);
  const [chosen, setChosen] = useState<number>();
  const [isOffering, setOffering] = useState(false);
  const offers = isOffering ? props.offers : [];

  function take(index: number): void {
    const writing = find(value, caret);
    const offer = offers[index];
    if (writing === undefined || offer === undefined) return;
    const next = accepted(value, writing, offer.label);
    onChange(next.text);
    onCaret(next.caret);
    setChosen(undefined);
    setOffering(false);
    // Wait for the render, which would otherwise move the caret to the end.
    requestAnimationFrame(() => area.current?.setSelectionRange(next.caret, next.caret));
  }

  const submit =
    onSubmit &&
    (() => {
      setOffering(false);
      onSubmit();
    });

  const step = (by: number) => () => {
    const from = chosen ?? (by > 0 ? -1 : 0);
    setChosen((from + by + offers.length) % offers.length);
  };

  const taken = chosen === undefined ? undefined : () => take(chosen);
  const actions: Readonly<Record<string, () => void>> = {
    Tab: taken ?? (() => take(0)),
    ArrowDown: step(1),
    ArrowUp: step(-1),
    Escape: () => setOffering(false),
  };

  /** Shift+Enter inserts a newline; Shift+Tab moves to the previous field. */
  function actionFor({ key, shiftKey }: KeyboardEvent): (() => void) | undefined {
    if (shiftKey) return undefined;
    if (key === 'Enter') return taken ?? submit;
    return offers.length === 0 ? undefined : actions[key];
  }

  return {
    area,
    offers,
    chosen,
    take,
    write(text: string, at: number) {
      onChange(text);
      onCaret(at);
      setChosen(undefined);
      setOffering(true);
    },
    leave: () => setOffering(false),
    press(event: KeyboardEvent) {
      const act = actionFor(event);
      if (act === undefined) return;
      event.preventDefault();
      act();
    },
  };
}
