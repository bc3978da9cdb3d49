export interface FormErrors {
  /** By field name. */
  readonly fields: Readonly<Record<string, string>>;
  /** Errors that match no visible field. */
  readonly rest: { readonly message: string } | null;
}

/** Assigns the server's input errors, such as `definition.target: expected a URL`, to fields. */
export function formErrors(
  error: { readonly message: string } | null,
  names: readonly string[],
): FormErrors {
  const fields: Record<string, string> = {};
  const rest: string[] = [];
  for (const part of error?.message.split(/\n|; (?=[\w.]+: )/) ?? []) {
    const [, name = '', text = ''] =
      /^(?:\w+\.)*([a-z][a-zA-Z_]*)(?:\.\d+)?: (.+?)\.?$/.exec(part.trim()) ?? [];
    if (names.includes(name)) fields[name] ??= `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
    else rest.push(part);
  }
  return { fields, rest: rest.length === 0 ? null : { message: rest.join('; ') } };
}
