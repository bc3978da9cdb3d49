'use client';
import { type KeyboardEvent, useEffect, useRef, useState } from 'react';
import { stepped } from '../ui/suggestion-list';
import { suggestionsAt, withName } from './prepare-group-set';
import { useGroupNames } from './use-set-count';

interface SetTextOptions {
  /** Reports every edit, valid or not, and lets Enter submit the form. */
  readonly isInForm: boolean;
  readonly validate: (text: string) => string | undefined;
}

/** Draft text, suggestions and commit handling for a group set input. */
export function useSetText(
  value: string,
  onChange: (value: string) => void,
  { isInForm, validate }: SetTextOptions,
) {
  const input = useRef<HTMLInputElement>(null);
  const [text, setText] = useFollowing(value);
  const [caret, setCaret] = useState(value.length);
  const [isTyping, setTyping] = useState(false);
  const [isOffering, setOffering] = useState(false);
  const [chosen, setChosen] = useState<number>();
  const names = useGroupNames(isTyping);
  const offers = isOffering ? suggestionsAt(names, text, caret) : [];
  const problem = validate(text);
  const [refusedText, setRefusedText] = useState<string>();

  // Otherwise a form would submit the last valid value, which may match all nodes.
  useEffect(() => {
    const form = input.current?.form;
    if (problem === undefined) return;
    const refuse = (event: Event): void => {
      event.preventDefault();
      event.stopPropagation();
      input.current?.closest('details')?.setAttribute('open', '');
      input.current?.focus();
      setOffering(false);
      setRefusedText(text);
    };
    form?.addEventListener('submit', refuse);
    return () => form?.removeEventListener('submit', refuse);
  }, [problem, text]);

  function edit(next: { readonly text: string; readonly caret: number }): void {
    setText(next.text);
    setCaret(next.caret);
    setChosen(undefined);
    if (isInForm) onChange(next.text);
  }

  function commit(wanted: string): void {
    setOffering(false);
    const trimmed = wanted.trim();
    if (!isInForm && validate(trimmed) === undefined && trimmed !== value) onChange(trimmed);
  }

  function take(name: string): void {
    const taken = withName(text, caret, name);
    edit(taken);
    commit(taken.text);
  }

  function choose(step: 1 | -1): void {
    setOffering(true);
    setChosen(stepped(chosen, offers.length, step));
  }

  const keys: Readonly<Record<string, () => void>> = {
    Enter() {
      const offered = chosen === undefined ? undefined : offers[chosen];
      if (offered === undefined) commit(text);
      else take(offered.name);
    },
    Escape() {
      if (offers.length === 0) input.current?.blur();
      setOffering(false);
    },
    ArrowDown: () => choose(1),
    ArrowUp: () => choose(-1),
  };
  const reach = (typing: boolean) => {
    setTyping(typing);
    if (typing) setOffering(true);
    else commit(text);
  };
  return {
    input,
    text,
    problem,
    showsProblem: problem !== undefined && (!isTyping || refusedText === text),
    offers,
    chosen,
    take,
    reach,
    press(event: KeyboardEvent) {
      if (isInForm && event.key === 'Enter' && chosen === undefined) setOffering(false);
      else pressed(event, keys);
    },
    move: setCaret,
    type(typed: string, at: number) {
      edit({ text: typed, caret: at });
      setOffering(true);
    },
  };
}

/** Draft text that resets when the value changes externally. */
function useFollowing(value: string) {
  const [followed, setFollowed] = useState(value);
  const [text, setText] = useState(value);
  if (followed !== value) {
    setFollowed(value);
    setText(value);
  }
  return [text, setText] as const;
}

function pressed(event: KeyboardEvent, keys: Readonly<Record<string, () => void>>): void {
  const act = keys[event.key];
  if (act === undefined) return;
  event.preventDefault();
  act();
}
