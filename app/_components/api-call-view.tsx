'use client';
import { useQuery } from '@tanstack/react-query';
import { useState, useSyncExternalStore } from 'react';
import { type ApiCall, clientText, commandText, curlText } from '@/app/_lib/call-text';
import { useHostCommand } from '@/app/_lib/installation';
import { useTRPC } from '@/app/_lib/trpc';
import { CodeLine } from './ui/code-line';
import { Segmented } from './ui/segmented';

const LANGUAGES = [
  { value: 'command', label: 'Command' },
  { value: 'curl', label: 'curl' },
  { value: 'typescript', label: 'TypeScript' },
] as const;

type Language = (typeof LANGUAGES)[number]['value'];

const NOTES: Readonly<Record<Language, string>> = {
  command: 'Run on the server host. No token is required.',
  curl: 'Requires an API token in OPSBRO_TOKEN.',
  typescript: 'Requires an API token. The client is included with the server.',
};

interface ApiCallViewProps {
  readonly call: ApiCall;
  /** Tokens cannot make this call, so only the CLI command is shown. */
  readonly isProven?: boolean;
  /** Equivalent command on the node. */
  readonly onNode?: string | undefined;
}

/** Shows an API call in three formats. */
export function ApiCallView({ call, isProven = false, onNode }: ApiCallViewProps) {
  const [language, setLanguage] = useState<Language>('command');
  const trpc = useTRPC();
  const { data } = useQuery(trpc.enrolment.keys.queryOptions());
  const pin = data?.tls.mode === 'own' ? data.tls.spkiPin : null;
  const target = { origin: useOrigin(), pin };
  const command = useHostCommand(commandText(call));
  const text = {
    command: () => command,
    curl: () => curlText(target, call),
    typescript: () => clientText(target, call),
  }[language]();
  return (
    <div className="flex min-w-0 flex-col items-start gap-2 [&>div]:w-full">
      {!isProven && (
        <Segmented label="Copy as" options={LANGUAGES} value={language} onChange={setLanguage} />
      )}
      <CodeLine wrapped text={text} copyLabel="Copy to clipboard" />
      <p className="text-small text-ink-3">
        {NOTES[language]}
        {isProven && ' This action is not available to API tokens.'}
      </p>
      {onNode !== undefined && language === 'command' && (
        <>
          <CodeLine wrapped text={onNode} copyLabel="Copy node command" />
          <p className="text-small text-ink-3">Equivalent command to run on the node.</p>
        </>
      )}
    </div>
  );
}

/** The page origin, which only the browser knows. */
function useOrigin(): string {
  return useSyncExternalStore(
    () => () => undefined,
    () => location.origin,
    () => '',
  );
}
