// npm start: builds what is missing, then runs the server and a local agent.
import { launch } from './lib/launcher.mjs';

launch(process.argv.slice(2));
