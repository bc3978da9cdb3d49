import { expect, test } from 'vitest';
import { expandTemplate } from '@/common/metrics/rules/expand-template';

const expand = (text: string) =>
  expandTemplate(
    text,
    { Labels: { a: '1', b: '2', c: '3' }, Value: 90 },
    { nowMs: 0, externalUrl: '' },
  );

test.each([
  ['{{ graphLink "up > 1" }}', '/graph?g0.expr=up+%3E+1&g0.tab=0'],
  ['{{ tableLink "up" }}', '/graph?g0.expr=up&g0.tab=1'],
  ['{{ toTime $value }}', '1970-01-01 00:01:30 +0000 UTC'],
  ['{{ html `<a href="x">&` }}', '&lt;a href=&#34;x&#34;&gt;&amp;'],
  ['{{ js `<"a"=` }}', '\\u003C\\"a\\"\\u003D'],
  ['{{ template "t" $labels }}{{ define "t" }}[{{ .a }}]{{ end }}', '[1]'],
  ['{{ define "t" }}{{ .arg1 }}{{ end }}{{ template "t" (args 1 "two") }}', 'two'],
  ['{{ block "t" $value }}{{ . }}{{ end }}', '90'],
  ['{{ range $labels }}{{ if eq . "2" }}{{ break }}{{ end }}{{ . }}{{ end }}.', '1.'],
  ['{{ range $labels }}{{ if eq . "2" }}{{ continue }}{{ end }}{{ . }}{{ end }}', '13'],
])('%s gives %s', async (text, output) => {
  expect(await expand(text)).toBe(output);
});

test.each([
  ['{{ define "t" }}{{ template "t" }}{{ end }}{{ template "t" }}', 'operations'],
  ['{{ template "none" }}', 'not defined'],
])('%s is an error', async (text, reason) => {
  expect(await expand(text)).toMatch(new RegExp(`^<error.*${reason}`));
});
