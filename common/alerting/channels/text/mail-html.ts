import { escapeHtml } from '@/common/expression/jinja/filters/text-filters';
import type { AlertMessage } from '../../alert-message';
import { linkOf } from '../channel-request';
import { COLOURS } from '../colours';
import { htmlSpan } from './html-text';
import type { Line } from './marked-text';
import type { MessageTexts } from './message-texts';

/**
 * HTML email for both 2007-era clients and current phones: tables, inline styles and no remote
 * resources. The stylesheet adds dark mode.
 */
export function mailHtml(message: AlertMessage, subject: string, texts: MessageTexts): string {
  const body = texts.long({
    write: (lines) => lines.map(paragraph).join('\n'),
    fits: (text) => text.length < 90_000,
  });
  const url = linkOf(message);
  const button = url === undefined ? '' : BUTTON.replace('{url}', () => escapeHtml(url));
  const parts = { subject: escapeHtml(subject), body, button, colour: COLOURS[message.severity] };
  return PAGE.replace(/\{(\w+)\}/g, (_, name: keyof typeof parts) => parts[name]);
}

function paragraph(line: Line): string {
  if (line.length === 0) return '<div style="height:14px;line-height:14px">&nbsp;</div>';
  const [first] = line;
  const isDetail = first?.text.startsWith('  ') === true;
  const isHead = first?.isBold === true;
  if (!isHead && !isDetail && !first?.text.startsWith('•'))
    return `<div>${line.map(htmlSpan).join('')}</div>`;
  const look = isHead ? LOOKS.head : isDetail ? LOOKS.detail : LOOKS.item;
  const kind = isDetail ? ' class="quiet"' : '';
  return `<div${kind} style="${look}">${line.map(htmlSpan).join('')}</div>`;
}

const LOOKS = {
  head: 'font-size:16px',
  item: 'padding-left:11px;text-indent:-11px',
  detail: 'padding-left:11px;color:#667085',
} as const;

const BUTTON = `<p style="margin:20px 0 0"><a href="{url}" class="button" style="display:inline-block;padding:9px 16px;border-radius:6px;background:#101828;color:#ffffff;text-decoration:none;font-weight:600">Open in OpsBro</a></p>`;

const PAGE = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width,initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="supported-color-schemes" content="light dark">
<title>{subject}</title>
<style>
a { color: #175cd3; }
@media (prefers-color-scheme: dark) {
  body, .page { background: #0c111d !important; }
  .card { background: #161b26 !important; border-left-color: #333741 !important; border-right-color: #333741 !important; border-bottom-color: #333741 !important; color: #e4e7ec !important; }
  .quiet { color: #98a2b3 !important; }
  .button { background: #e4e7ec !important; color: #101828 !important; }
  a { color: #84adff; }
}
</style>
</head>
<body style="margin:0;padding:0;background:#f2f4f7">
<table role="presentation" class="page" width="100%" cellpadding="0" cellspacing="0" style="background:#f2f4f7"><tr><td align="center" style="padding:16px 8px">
<table role="presentation" class="card" width="100%" cellpadding="0" cellspacing="0" style="max-width:640px;background:#ffffff;border:1px solid #e4e7ec;border-top:4px solid {colour};border-radius:6px;color:#101828;font:14px/1.5 -apple-system,'Segoe UI',Roboto,Helvetica,Arial,sans-serif;text-align:left"><tr><td style="padding:20px 22px;word-break:break-word">
{body}
{button}
</td></tr></table>
</td></tr></table>
</body>
</html>
`;
