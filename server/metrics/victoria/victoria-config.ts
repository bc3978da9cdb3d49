import { isUrl } from '@/common/base/parse-url';

/** Base URLs, to which `/api/v1/…` is appended. */
export interface VictoriaUrls {
  readonly writeUrl: string;
  readonly readUrl: string;
}

export interface VictoriaConfig extends VictoriaUrls {
  /** A file with the `Authorization` header value, reread for each request to allow rotation. */
  readonly authorizationFile?: string | undefined;
  readonly queueBytesMax: number;
}

/**
 * @param text one URL, or those of vminsert and vmselect separated by a comma
 * @returns `undefined` for anything else, including URLs that could contain credentials
 */
export function parseVictoriaUrls(text: string): VictoriaUrls | undefined {
  const urls = text.split(',').map((url) => url.trim().replace(/\/+$/, ''));
  const isBase = (url: string): boolean =>
    /^https?:\/\/[^\s@?#]+$/.test(url) && isUrl(url) && !url.includes('/api/v1');
  if (urls.length > 2 || !urls.every(isBase)) return undefined;
  const [writeUrl = '', readUrl = writeUrl] = urls;
  if (/\/select\/\d/.test(writeUrl) || /\/insert\/\d/.test(readUrl)) return undefined;
  return { writeUrl, readUrl };
}
