import { failure, type Result, success } from '../../../../foundation/base/index.ts';
import { partsMax, sleepWarningOf } from '../../index.ts';
import type { StoredService } from '../../service/index.ts';
import type { AppFile } from '../appFile.ts';
import { localValuesMax, mountsMax, planBytesMax } from '../limits.ts';
import { mountBinds } from './binds.ts';
import { type ComposeModel, type ComposeRequest, loadModel, withEnvironment } from './composeModel.ts';
import { Dependencies, hasNoReplicas } from './dependencies.ts';
import { dropInheritedDomains, dropInheritedPorts } from './inheritance.ts';
import { type ComposeProblem, Findings, refuse } from './model/findings.ts';
import { checkKeys } from './model/keys.ts';
import { at, membersOf, type Place, type Setting, type VariableUse } from './model/setting.ts';
import { itemsOf, textOf } from './model/values.ts';
import { normalisedName } from './names.ts';
import { publishPorts } from './publicPorts.ts';
import { checkProtection, routeRequests } from './routing/routes.ts';
import { separateNetworks } from './separation.ts';
import type { Draft } from './service/draft.ts';
import { readApplicationKeys } from './service/ownKeys.ts';
import { readService } from './service/serviceReader.ts';
import { markCandidate } from './stores/candidates.ts';
import { warnOfEmptyPassword } from './stores/postgresImage.ts';
import { type EarlierReading, SuppliedVariables } from './suppliedVariables.ts';
import { VariableOrigins } from './variableOrigins.ts';

export interface ComposePlan {
  readonly file: AppFile;
  /** The private texts to which its templates refer. */
  readonly values: Readonly<Record<string, string>>;
  /** The Compose files that were merged. */
  readonly sources: readonly string[];
}

export interface ComposeOutcome {
  /** The name of the application. */
  readonly name: string;
  readonly notes: readonly string[];
  /** One for each variable that has neither a value nor a default. */
  readonly warnings: readonly string[];
  /** The variables that have a value in the live release, and would lose it. */
  readonly lostVariables: readonly string[];
  readonly plan: Result<ComposePlan, readonly ComposeProblem[]>;
}

const topKeys = { honoured: 'name include services volumes networks secrets configs models', ignored: 'version' };

/** Turns a Compose project into a plan, or finds all of its problems. */
export function readCompose(request: ComposeRequest): ComposeOutcome {
  const first = readWith(request);

  return first.supplied.needsSecondReading ? readWith(request, first).outcome : first.outcome;
}

function readWith(request: ComposeRequest, earlier?: EarlierReading) {
  const { secrets, remembered } = request.setup;
  const findings = new Findings();
  const unset = new Map<string, Place | undefined>();
  const uses: VariableUse[] = [];
  const supplied = new SuppliedVariables(earlier);
  const supply = (variable: string, hasDefault: boolean): string | undefined =>
    remembered?.followsHints && supplied.valueFor(variable, hasDefault);

  const loaded = findings.attempt(() => loadModel(request, { findings, unset, uses, secrets, supply }));
  const ownName = request.givenName ?? normalisedName(loaded?.name ?? request.folderName, 'app');
  const name = withEnvironment(ownName, request.project);
  const drafts = loaded && findings.attempt(() => draftsOf(loaded, request, findings));
  const plan = drafts?.length ? findings.attempt(() => planOf(loaded!, drafts, name, request, findings)) : undefined;
  const origins = plan && new VariableOrigins(loaded!.model, drafts!, uses);

  const warnings = [...unset].flatMap(([variable, place]) =>
    place ? unsetWarning(variable, place, name, request.project) : [],
  );
  const { unnamedSites } = supplied;
  if (unnamedSites.size > 0)
    warnings.push(`warning: without --domain, these variables name localhost: ${[...unnamedSites].join(', ')}`);

  const sleepWarning = plan && sleepWarningOf(plan.file);
  if (sleepWarning !== undefined) warnings.push(`warning: ${sleepWarning}`);

  const { problems, notes } = findings;
  const outcome: ComposeOutcome = {
    name,
    notes: [...notes, ...(origins?.notesFor(request.setup) ?? [])],
    warnings,
    lostVariables: origins?.lostSince(request.setup) ?? [],
    plan:
      problems.length === 0
        ? success({ ...plan!, values: { ...plan!.values, ...origins!.values } })
        : failure(problems),
  };
  return { outcome, drafts: drafts ?? [], supplied };
}

function unsetWarning(
  variable: string,
  { file, line }: Place,
  app: string,
  { environment }: ComposeRequest['project'],
): string {
  const advice = `Put it in ${environment === undefined ? '.env' : `.env.${environment}`}, or run selfman secrets set ${app} ${variable}, and deploy after that`;
  return `${file}:${line}: warning: ${variable} is not set, so it is empty. ${advice}`;
}

function draftsOf(
  loaded: ComposeModel,
  { project, setup: { remembered = {}, volumes = [] } }: ComposeRequest,
  findings: Findings,
): readonly Draft[] {
  const { model, variablesOf } = loaded;
  checkKeys(model, topKeys, findings);

  const drafts = enabledServices(loaded, findings).map((one) =>
    readService(one, { model, project, findings, remembered, volumes, variables: variablesOf(one.key) }),
  );
  const dependencies = new Dependencies(drafts);
  for (const draft of drafts) dependencies.read(draft);

  return drafts;
}

function planOf(
  { model, files }: ComposeModel,
  drafts: readonly Draft[],
  name: string,
  { setup, domains, project }: ComposeRequest,
  findings: Findings,
): ComposePlan {
  mountBinds(drafts, name);
  publishPorts(drafts);
  separateNetworks(drafts);

  const request = { app: name, options: domains, setup };
  if (project.environment !== undefined) dropInheritedDomains(drafts, request);
  const ofRoutes = routeRequests(drafts, request, findings);
  if (project.environment !== undefined) dropInheritedPorts(drafts);

  findings.each(drafts, checkProtection);
  findings.each(drafts, (draft) => markCandidate(draft, drafts));
  findings.each(drafts, warnOfEmptyPassword);

  const services = findings.each(drafts, (draft) => serviceOf(draft, drafts));
  const values = drafts.flatMap(({ templates }) => [...templates.values]);
  if (values.length > localValuesMax || Buffer.byteLength(JSON.stringify([services, values])) > planBytesMax)
    refuse(
      model,
      `The services have more than ${localValuesMax} local values, or ${planBytesMax / 1024} KB of settings. Move large texts into mounted files.`,
    );

  return {
    file: {
      name,
      build: '',
      prepare: '',
      services,
      jobs: [],
      ...readApplicationKeys(at(model, 'x-selfman'), findings),
      remembered: setup.remembered && { ...setup.remembered, ...ofRoutes },
    },
    values: Object.fromEntries(values),
    sources: files,
  };
}

function enabledServices({ model, profiles }: ComposeModel, findings: Findings): readonly Setting[] {
  const group = at(model, 'services');
  const enabled = findings.each(membersOf(group), (service) => {
    const own = itemsOf(at(service, 'profiles')).map(textOf);
    const isChosen = own.length === 0 || ['*', ...own].some((profile) => profiles.includes(profile));
    if (isChosen && !hasNoReplicas(service)) return service;

    findings.note(
      service,
      `${service.key} is left out: ${isChosen ? 'it has no replicas' : `it needs --profile ${own[0]}`}`,
    );
    return undefined;
  });

  if (enabled.length === 0 && findings.problems.length === 0)
    refuse(group ?? model, 'No service would run. Add one, or name a profile with --profile.');
  return enabled.length <= partsMax ? enabled : refuse(group!, `Too many services. Use at most ${partsMax}.`);
}

function serviceOf(draft: Draft, drafts: readonly Draft[]): StoredService {
  const { definition, service, container, templates } = draft;
  const first = drafts.find((one) => one.service.name === service.name)!;
  if (first !== draft)
    refuse(definition, `${first.definition.key} and ${definition.key} both get the name ${service.name}. Rename one.`);

  if (container.mounts.length > mountsMax) refuse(definition, `Too many mounts. Use at most ${mountsMax}.`);
  if (service.instances.max > 1 && container.mounts.some(({ kind }) => kind === 'volume'))
    refuse(
      at(definition, 'deploy', 'replicas') ?? at(definition, 'scale')!,
      'A service with a volume has one instance. Remove the replicas, or the volume.',
    );

  // The name of a service always leads to that service.
  const aliases = service.aliases?.filter((alias) => drafts.every((one) => one.service.name !== alias));
  return { ...service, aliases, references: [...templates.references].sort() };
}
