/** An answer that is written as it stands, where a caller of another program expects its form. */
export class RawResponse {
  readonly status: number;
  readonly type: string;
  readonly text: string;

  constructor(status: number, type: string, text: string) {
    this.status = status;
    this.type = type;
    this.text = text;
  }
}
