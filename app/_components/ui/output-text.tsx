import { terminalText } from '@/common/base/terminal-text';

/** Output of a program as plain text, with control characters made visible. */
export function OutputText({ text }: { text: string }) {
  return (
    <pre className="rounded-md bg-canvas p-3 font-mono text-small whitespace-pre-wrap [overflow-wrap:anywhere]">
      {terminalText(text).replaceAll('\u001b', '␛')}
    </pre>
  );
}
