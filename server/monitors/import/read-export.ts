import { AppError } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import { ExportRow } from './export-row';
import { healthchecksExport } from './healthchecks-export';
import { kumaExport } from './kuma-export';
import type { ToolExport } from './tool-export';

/**
 * Recognises the JSON of Uptime Kuma and Healthchecks.
 * @returns undefined for a text that is not JSON, such as a list of targets
 * @throws {AppError} INVALID for other JSON
 */
export function readExport(pasted: string): ToolExport | undefined {
  const text = withoutWrapping(pasted);
  // A target may start with a bracket too: [2001:db8::1]:443.
  if (!/^\s*(?:\{|\[\s*[{\]])/.test(text)) return undefined;
  const json = parseJson(text.trim());
  if (json === undefined)
    throw new AppError('INVALID', 'The JSON is invalid or incomplete. Export it again.');
  const root = new ExportRow(json);
  if (root.has('monitorList')) return kumaExport(root, 'backup');
  if (root.has('uptimeKuma')) return kumaExport(new ExportRow(root.json('uptimeKuma')), 'tables');
  // The list may have been unwrapped with jq, or be the response for a single check.
  const checks = root.has('checks') ? root : new ExportRow({ checks: [json].flat() });
  if (root.has('checks') || checks.rows('checks').some((check) => check.has('grace')))
    return healthchecksExport(checks.rows('checks'));
  throw new AppError(
    'INVALID',
    root.has('error')
      ? `The file holds an error response: ${root.text('error').slice(0, 200)}. Check the API key, and export again.`
      : 'Unknown JSON. Expected a backup of Uptime Kuma, or the response of /api/v3/checks/ from Healthchecks.',
  );
}

/** Drops the comments and the Markdown fence around pasted JSON. */
function withoutWrapping(text: string): string {
  const lines = text.split('\n');
  const isContent = (line: string): boolean =>
    !/^(?:$|#|\/\/|```|~~~|\/\*.*\*\/$)/.test(line.trim());
  return lines.slice(lines.findIndex(isContent), lines.findLastIndex(isContent) + 1).join('\n');
}
