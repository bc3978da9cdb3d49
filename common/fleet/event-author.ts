/** The user behind an event, unless its sentence starts with their name. */
export function eventAuthor(event: {
  readonly actor: string;
  readonly sentence: string;
}): string | undefined {
  const { actor, sentence } = event;
  const isImplied = actor === 'agent' || actor === 'server' || sentence.startsWith(`${actor} `);
  return isImplied ? undefined : actor;
}

/** An event with its author, for plain text: `Edited web-1: groups are now web (by Ada).` */
export function eventLine(event: { readonly actor: string; readonly sentence: string }): string {
  const author = eventAuthor(event);
  return author === undefined
    ? event.sentence
    : `${event.sentence.replace(/\.$/, '')} (by ${author}).`;
}
