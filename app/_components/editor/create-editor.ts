import { autocompletion, closeCompletion } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap, indentWithTab } from '@codemirror/commands';
import { bracketMatching, indentOnInput } from '@codemirror/language';
import { type Diagnostic, lintGutter, setDiagnostics } from '@codemirror/lint';
import { Annotation, Compartment, type Extension, StateField, type Text } from '@codemirror/state';
import {
  type Command,
  EditorView,
  highlightActiveLineGutter,
  highlightSpecialChars,
  keymap,
  lineNumbers,
  placeholder,
} from '@codemirror/view';
import { editorTheme } from './editor-theme';
import { tabCompletion } from './tab-completion';

export interface EditorOptions {
  /** Accessible name. */
  readonly label: string;
  readonly value: string;
  readonly onChange: (value: string) => void;
  /** Called on Enter. Shift+Enter then inserts a line break. */
  readonly onSubmit?: () => void;
  readonly onBlur?: () => void;
  readonly onCaret?: (offset: number) => void;
  /** Has line numbers, fills its container, and indents with Tab. */
  readonly isFile?: boolean;
  /** The shortcut `/` focuses it. */
  readonly isPageFilter?: boolean;
  readonly isInvalid?: boolean;
  readonly placeholder?: string;
  readonly describedBy?: string;
}

export interface LineProblem {
  /** From 1, like the column. */
  readonly line: number;
  readonly column: number;
  readonly severity: 'error' | 'warning';
  readonly message: string;
}

export interface Editor {
  setText(text: string): void;
  setLanguage(language: Extension): void;
  setInvalid(isInvalid: boolean): void;
  setProblems(problems: readonly LineProblem[]): void;
  showLine(line: number): void;
  destroy(): void;
}

/** Marks changes that come from the owner of the text, and so are not reported to it. */
const external = Annotation.define<boolean>();

/** Whether the latest change of the text or the caret came from typing. */
const isTyping = StateField.define<boolean>({
  create: () => false,
  update: (previous, transaction) =>
    transaction.docChanged || transaction.selection !== undefined
      ? transaction.isUserEvent('input.type')
      : previous,
});

/** Takes over the focus and selection of a text area in `parent`. */
export function createEditor(parent: HTMLElement, options: () => EditorOptions): Editor {
  const [language, validity] = [new Compartment(), new Compartment()];
  const plain = parent.querySelector('textarea');
  const hadFocus = plain !== null && plain === document.activeElement;
  const view = new EditorView({
    parent,
    doc: plain?.value ?? options().value,
    ...(hadFocus && { selection: { anchor: plain.selectionStart, head: plain.selectionEnd } }),
    extensions: [language.of([]), validity.of([]), behaviour(options), appearance(options())],
  });
  if (hadFocus) view.focus();
  let hasLanguage = false;
  return {
    setText(text) {
      const insert = view.state.toText(text);
      if (insert.eq(view.state.doc)) return;
      view.dispatch({
        changes: { from: 0, to: view.state.doc.length, insert },
        annotations: external.of(true),
      });
    },
    setLanguage(extension) {
      // Typing starts completion only if a source exists, so the first language repeats the event.
      const missedTyping = !hasLanguage && view.hasFocus && view.state.field(isTyping);
      hasLanguage = true;
      view.dispatch({
        effects: language.reconfigure(extension),
        ...(missedTyping && { userEvent: 'input.type' }),
      });
    },
    setInvalid(isInvalid) {
      const attributes = EditorView.contentAttributes.of({ 'aria-invalid': String(isInvalid) });
      view.dispatch({ effects: validity.reconfigure(attributes) });
    },
    setProblems(problems) {
      const diagnostics = problems.map((problem) => diagnosticOf(problem, view.state.doc));
      view.dispatch(setDiagnostics(view.state, diagnostics));
    },
    showLine(line) {
      const { doc } = view.state;
      const anchor = doc.line(Math.min(line, doc.lines)).from;
      view.dispatch({ selection: { anchor }, scrollIntoView: true });
      view.focus();
    },
    destroy: () => view.destroy(),
  };
}

function behaviour(options: () => EditorOptions): Extension {
  const submit: Command = (view) => {
    const { onSubmit } = options();
    closeCompletion(view);
    onSubmit?.();
    return onSubmit !== undefined;
  };
  return [
    isTyping,
    history(),
    indentOnInput(),
    // Enter accepts only a completion that was chosen with the arrow keys.
    autocompletion({ selectOnOpen: false, interactionDelay: 0, icons: false }),
    tabCompletion(),
    keymap.of([
      { key: 'Enter', run: submit },
      ...(options().isFile ? [indentWithTab] : []),
      ...defaultKeymap,
      ...historyKeymap,
    ]),
    EditorView.domEventHandlers({
      blur: () => void options().onBlur?.(),
      beforeinput: typeOverSelection,
    }),
    EditorView.updateListener.of(({ state, docChanged, selectionSet, transactions }) => {
      const { value, onChange, onCaret } = options();
      if (docChanged && !transactions.some((each) => each.annotation(external)))
        onChange(state.doc.sliceString(0, undefined, value.includes('\r\n') ? '\r\n' : '\n'));
      if (docChanged || selectionSet) onCaret?.(state.selection.main.head);
    }),
  ];
}

/** Left to itself, Chrome would copy the replaced text's colour as a style that the CSP blocks. */
function typeOverSelection({ inputType, data }: InputEvent, view: EditorView): boolean {
  if (inputType !== 'insertText' || data === null || view.state.selection.main.empty) return false;
  view.dispatch(view.state.replaceSelection(data), {
    userEvent: 'input.type',
    scrollIntoView: true,
  });
  return true;
}

function appearance(options: EditorOptions): Extension {
  const { label, describedBy, isFile, isPageFilter } = options;
  return [
    editorTheme,
    // The policy that applies is that of the loaded document, not of later navigations.
    EditorView.cspNonce.of(document.querySelector<HTMLElement>('script[nonce]')?.nonce ?? ''),
    EditorView.lineWrapping,
    highlightSpecialChars(),
    bracketMatching(),
    isFile ? [lintGutter(), lineNumbers(), highlightActiveLineGutter()] : [],
    options.placeholder === undefined ? [] : placeholder(options.placeholder),
    EditorView.contentAttributes.of({
      'aria-label': label,
      tabindex: '0',
      ...(describedBy !== undefined && { 'aria-describedby': describedBy }),
      ...(isPageFilter && { 'data-filter': '' }),
    }),
  ];
}

function diagnosticOf({ line, column, severity, message }: LineProblem, doc: Text): Diagnostic {
  const { from, to } = doc.line(Math.min(line, doc.lines));
  return { from: from + column - 1 < to ? from + column - 1 : from, to, severity, message };
}
