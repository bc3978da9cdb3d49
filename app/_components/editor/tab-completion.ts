import {
  acceptCompletion,
  moveCompletionSelection,
  selectedCompletion,
} from '@codemirror/autocomplete';
import type { Extension } from '@codemirror/state';
import { type Command, EditorView, keymap } from '@codemirror/view';

/**
 * Tab accepts the selected completion, or else the first one.
 *
 * After a keystroke, CodeMirror still shows the previous list but disables it until its sources
 * respond. Tab then waits for the new list instead of indenting or leaving the field. Typing or
 * moving the caret cancels the wait.
 */
export function tabCompletion(): Extension {
  let isWaiting = false;
  const acceptOrWait: Command = (view) => {
    isWaiting = isListOutdated(view);
    return isWaiting || acceptFirstCompletion(view);
  };
  return [
    keymap.of([{ key: 'Tab', run: acceptOrWait }]),
    EditorView.updateListener.of(({ view, docChanged, selectionSet }) => {
      if (docChanged || selectionSet) isWaiting = false;
      if (isWaiting) acceptOrWait(view);
    }),
  ];
}

/** The library's state functions do not distinguish a disabled list from a closed one. */
function isListOutdated(view: EditorView): boolean {
  return view.dom.querySelector('.cm-tooltip-autocomplete-disabled') !== null;
}

const acceptFirstCompletion: Command = (view) => {
  if (selectedCompletion(view.state) === null) moveCompletionSelection(true)(view);
  return acceptCompletion(view);
};
