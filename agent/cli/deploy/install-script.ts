import { shellQuote } from '@/agent/platform/shell-quote';

/** `install.sh` and `deploy.sh`, inserted by the build. */
declare const OPSBRO_DEPLOY_SCRIPT: string;

/**
 * A shell script that calls functions of `install.sh` and `deploy.sh`.
 * @param values their variables, without the prefix `opsbro_`
 */
export function installScript(values: Readonly<Record<string, string>>, call: string): string {
  const assignments = Object.entries(values).map(
    ([name, value]) => `opsbro_${name}=${shellQuote(value)}`,
  );
  return [OPSBRO_DEPLOY_SCRIPT, ...assignments, `${call}\n`].join('\n');
}
