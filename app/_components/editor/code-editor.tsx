'use client';
import type { Extension } from '@codemirror/state';
import { type ReactElement, useEffect, useLayoutEffect, useRef, useState } from 'react';
import { flushSync } from 'react-dom';
import { cx } from '@/app/_lib/cx';
import type { Editor, EditorOptions, LineProblem } from './create-editor';

export interface CodeEditorProps extends EditorOptions {
  /** Loads highlighting and completion. It must be memoised. */
  readonly language: () => Promise<Extension>;
  /** Loads the editor at the first focus, for pages that are mostly only read. */
  readonly isDeferred?: boolean;
  readonly problems?: readonly LineProblem[];
  /** Each new object moves the caret to that line. */
  readonly reveal?: { readonly line: number } | undefined;
  readonly className?: string;
}

/** CodeMirror, loaded on demand. Until then, and if loading fails, it is a plain text area. */
export function CodeEditor(props: CodeEditorProps): ReactElement {
  const { value, language, problems, reveal, isFile = false, isInvalid = false } = props;
  const frame = useRef<HTMLDivElement>(null);
  const latest = useRef(props);
  const [isWanted, setWanted] = useState(!props.isDeferred);
  const [editor, setEditor] = useState<Editor>();

  useLayoutEffect(() => {
    latest.current = props;
  });
  useEffect(() => {
    if (!isWanted) return;
    let created: Editor | undefined;
    let isMounted = true;
    import('./create-editor').then(
      ({ createEditor }) => {
        if (!isMounted || frame.current === null) return;
        created = createEditor(frame.current, () => latest.current);
        // Removes the text area at once, so that the field is never shown twice.
        flushSync(() => setEditor(created));
      },
      () => undefined,
    );
    return () => {
      isMounted = false;
      created?.destroy();
    };
  }, [isWanted]);
  // A passive effect could run after the next keystroke and undo it.
  useLayoutEffect(() => editor?.setText(value), [editor, value]);
  useEffect(() => {
    if (editor === undefined) return;
    let isCurrent = true;
    language().then(
      (extension) => isCurrent && editor.setLanguage(extension),
      () => undefined,
    );
    return () => {
      isCurrent = false;
    };
  }, [editor, language]);
  useEffect(() => editor?.setInvalid(isInvalid), [editor, isInvalid]);
  useEffect(() => problems && editor?.setProblems(problems), [editor, problems]);
  useEffect(() => reveal && editor?.showLine(reveal.line), [editor, reveal]);

  return (
    <div
      ref={frame}
      className={cx(
        'min-w-0 bg-surface font-mono text-ink max-md:text-[16px]',
        !isFile &&
          'rounded-md border outline-accent has-[textarea:focus,.cm-focused]:outline-2 max-md:py-1.5',
        !isFile && (isInvalid ? 'border-critical' : 'border-line-strong hover:border-ink-3'),
        props.className,
      )}
    >
      {editor === undefined && <PlainText {...props} onFocus={() => setWanted(true)} />}
    </div>
  );
}

function PlainText(props: EditorOptions & { readonly onFocus: () => void }): ReactElement {
  const { value, onChange, onSubmit, onBlur, isFile = false } = props;
  return (
    <textarea
      aria-label={props.label}
      aria-describedby={props.describedBy}
      aria-invalid={props.isInvalid}
      placeholder={props.placeholder}
      rows={1}
      spellCheck={false}
      autoCapitalize="none"
      autoComplete="off"
      value={value}
      className={cx(
        'block w-full resize-none px-2.5 py-[5px] outline-none placeholder:text-ink-3',
        isFile ? 'h-full' : 'field-sizing-content',
      )}
      onChange={({ target }) => onChange(target.value)}
      onFocus={props.onFocus}
      onBlur={({ currentTarget, relatedTarget }) => {
        // The loaded editor takes over the focus.
        if (!currentTarget.parentElement?.contains(relatedTarget)) onBlur?.();
      }}
      onKeyDown={(event) => {
        if (event.key !== 'Enter' || event.shiftKey || onSubmit === undefined) return;
        event.preventDefault();
        onSubmit();
      }}
    />
  );
}
