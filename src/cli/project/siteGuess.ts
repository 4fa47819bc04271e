import { isServerScript, kindOf } from '../../apps/hosting/service/index.ts';
import { Exit } from '../core/exit.ts';
import { appFileIn, type DeployedApp } from './appFolder.ts';
import type { ComposeFlags, ComposeHost } from './composeApp.ts';
import { setupOfProject } from './composePreference.ts';

/** The files that could run the folder in containers, and were not ruled out by an option. */
interface ContainerFiles {
  readonly composeFile: string | undefined;
  readonly hasDockerfile: boolean;
}

/** SITE-2: exits if only an `index.html` has made a site of a folder that also has a server. A running site stays one. */
export async function checkSiteGuess(
  app: DeployedApp,
  { composeFile, hasDockerfile }: ContainerFiles,
  flags: ComposeFlags,
  host: ComposeHost,
): Promise<void> {
  const { folder, file, files } = app;
  const [site] = file.services;
  if (appFileIn(folder).isThere || site === undefined || kindOf(site) !== 'static') return;

  // A tool builds its pages into a folder of their own, and its Dockerfile only serves them.
  if (file.build !== '' && site.folder !== '.') return;

  const rival = composeFile ?? (hasDockerfile ? 'Dockerfile' : files.find(isServerScript));
  if (rival === undefined || (await setupOfProject(folder, flags, host)).hasSite) return;

  const ofContainers = composeFile === undefined ? '--dockerfile' : '--compose';
  const toRun = isServerScript(rival) ? 'add a Dockerfile or a Procfile' : `add ${ofContainers}`;
  const line = `services: { web: { static: ${JSON.stringify(site.folder)} } }`;
  throw new Exit(
    2,
    [
      `The folder has pages and ${rival}, so it is unclear what should run. Nothing was deployed.`,
      `To run ${rival}, ${toRun}.`,
      `To publish the files as a static site, write this into selfman.yaml: ${line}`,
    ].join('\n'),
  );
}
