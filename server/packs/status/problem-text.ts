import type { ScopeApplied } from '@/common/protocol/pack-deployments';

const SETTINGS_MAX = 3;

/** Why a node has not applied its revision, with advice; empty if nothing is wrong. */
export function problemText(
  { scope, refused, reason }: Omit<ScopeApplied, 'revision'>,
  unsupported: readonly string[] = [],
): string {
  const cause = reason.replace(/[.?]?$/, (end) => end || '.');
  if (refused > 0) {
    return `Rejected revision ${refused} of ${scope}: ${cause} Deploy a corrected revision, or upgrade the agent if the files need a newer version.`;
  }
  if (reason !== '') return `Cannot apply the packs of ${scope}: ${cause} The agent is retrying.`;
  return unsupported.length === 0 ? '' : unsupportedText(unsupported);
}

export function unsupportedText(settings: readonly string[]): string {
  const more = settings.length > SETTINGS_MAX ? ` and ${settings.length - SETTINGS_MAX} more` : '';
  return `The agent is too old for ${settings.slice(0, SETTINGS_MAX).join(', ')}${more}. Upgrade the agent, or remove the setting.`;
}
