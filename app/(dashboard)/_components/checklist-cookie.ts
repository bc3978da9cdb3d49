/** Set once the first-run checklist is dismissed. The server reads it, so that the page does not shift. */
export const CHECKLIST_COOKIE = 'opsbro-checklist-dismissed';
