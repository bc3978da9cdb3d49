/** The field of a server that people run themselves. */
export const SERVER_FORM = {
  form: /^https?:\/\/(\[[\da-f:.]+\]|[^\s/?#@:[\]]+)(:\d{1,5})?(\/[^\s?#]*)?$/i,
  expected: 'a URL such as https://push.example.com',
} as const;
