// npm run docs: regenerates the reference pages from the definitions in the source.
import { writeFileSync } from 'node:fs';
import { REFERENCE_PAGES } from './docs/reference-pages';

for (const [path, render] of Object.entries(REFERENCE_PAGES)) writeFileSync(path, await render());
