/** A Redis reply: text, the texts of an array and its nested arrays, or an error such as `WRONGPASS invalid username-password pair`. */
export type Reply =
  { readonly text: string } | { readonly items: readonly string[] } | { readonly refusal: string };

/** Encodes a command as RESP2, so that passwords can contain any character. */
export function commandText(...words: readonly string[]): string {
  const parts = words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`);
  return `*${words.length}\r\n${parts.join('')}`;
}

/** @returns the complete replies; supports only the types of RESP2 */
export function parseReplies(answer: Buffer): Reply[] {
  const replies: Reply[] = [];
  for (let next = replyAt(answer, 0); next !== undefined; next = replyAt(answer, next.endsAt)) {
    replies.push(next.reply);
  }
  return replies;
}

function replyAt(answer: Buffer, at: number): { reply: Reply; endsAt: number } | undefined {
  const end = answer.indexOf('\r\n', at);
  if (end === -1) return undefined;
  const kind = answer.toString('latin1', at, at + 1);
  const line = answer.toString('utf8', at + 1, end);
  if (kind === '*') return arrayAt(answer, end + 2, Number(line));
  if (kind === '+' || kind === ':') return { reply: { text: line }, endsAt: end + 2 };
  if (kind !== '$') return { reply: { refusal: line }, endsAt: end + 2 };
  const sizeBytes = Number(line);
  const [from, to] = [end + 2, end + 2 + sizeBytes];
  if (!Number.isSafeInteger(sizeBytes) || sizeBytes < 0 || answer.length < to + 2) return undefined;
  return { reply: { text: answer.toString('utf8', from, to) }, endsAt: to + 2 };
}

function arrayAt(answer: Buffer, from: number, length: number): ReturnType<typeof replyAt> {
  const items: string[] = [];
  let endsAt = from;
  for (let count = 0; count < length; count++) {
    const next = replyAt(answer, endsAt);
    if (next === undefined) return undefined;
    if ('text' in next.reply) items.push(next.reply.text);
    if ('items' in next.reply) items.push(...next.reply.items);
    endsAt = next.endsAt;
  }
  return { reply: { items }, endsAt };
}
