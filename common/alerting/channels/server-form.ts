/** Field format for a self-hosted server's URL. */
export const SERVER_FORM = {
  form: /^https?:\/\/(\[[\da-f:.]+\]|[^\s/?#@:[\]]+)(:\d{1,5})?(\/[^\s?#]*)?$/i,
  expected: 'a URL such as https://push.example.com',
} as const;
