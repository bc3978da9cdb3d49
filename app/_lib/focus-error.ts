/** Leads a person to the first field that is wrong, once the form says what is. */
export function focusError(form: HTMLFormElement): void {
  requestAnimationFrame(() => {
    form.querySelector<HTMLElement>('[aria-invalid="true"]')?.focus();
  });
}
