/** What the hosts keep of the enforced rules that a draft deletes from one file. */
export interface DeletedRules {
  /** The rule file or generator, such as `shop/compliance/site.yaml`. */
  readonly path: string;
  readonly leftovers: readonly Leftover[];
  /** A rule file that removes the leftovers with `hasRemoval`, on the same hosts. */
  readonly removal?: { readonly path: string; readonly text: string };
}

export interface Leftover {
  /** Such as `the file /etc/shop.conf`. */
  readonly text: string;
  readonly hasRemoval: boolean;
}

export function leftoverLine({ text, hasRemoval }: Leftover): string {
  return hasRemoval ? text : `${text} (no rule removes this: undo it by hand)`;
}
