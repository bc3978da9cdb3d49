// npm's `prepare` hook, the only hook that runs for both `npm pack` and an install from a git URL.
// npm also runs it after `npm install` in a checkout, where it does nothing.
import { checkNode, root, setUp } from './lib/set-up.mjs';
import { run, stage } from './lib/stages.mjs';
import { isPacking, repairGlobalGitInstall } from './package/npm-lifecycle.mjs';

run(async () => {
  if (!isPacking(root, process.env)) return;
  repairGlobalGitInstall(root, process.env);
  checkNode();
  await setUp();
  // Imported late, because it needs the packages that setUp installs.
  const { assemblePackage } = await import('./package/assemble.mjs');
  await stage('package', assemblePackage);
});
