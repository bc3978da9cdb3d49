/** Whether a name as people type it means this item: `/data/` for `/data`, `cron` for `cron.service`. */
export function isSameItem(typed: string, name: string): boolean {
  const [wanted, found] = [plain(typed), plain(name)];
  return wanted === found || `${wanted}.service` === found;
}

function plain(name: string): string {
  const lower = name.toLowerCase();
  if (/^[a-z]:/.test(lower)) return lower.replaceAll('/', '\\').replace(/\\$/, '');
  if (!lower.startsWith('/')) return lower;
  return `/${lower
    .split('/')
    .filter((part) => part !== '' && part !== '.')
    .join('/')}`;
}
