import { cpus } from 'node:os';

const rateTitle = 'requests a second on this machine, beside those of SELFMAN on 16 processors';
const rateGoal = 2_500;
const ratioGoal = 1.2;

const percentile = (values, fraction) => values.toSorted((a, b) => a - b)[Math.ceil(values.length * fraction) - 1];
const requestsOf = ({ read, save }) => read.length + save.length;
const rateOf = (run) => Math.round(requestsOf(run) / run.seconds);
const count = (value) => value.toLocaleString('en');
const spread = (values) => [0.5, 0.99, 1].map((fraction) => percentile(values, fraction)?.toFixed(1)).join(' / ');
const cpuOf = (part) => (run) => Math.round((run.cpu[part] * 1e6) / requestsOf(run));

const figures = {
  'requests a second': rateOf,
  requests: (run) => count(requestsOf(run)),
  'read, ms: median / p99 / max': ({ read }) => spread(read),
  'save, ms: median / p99 / max': ({ save }) => spread(save),
  'from sending a save to the event of an open page, ms: median / p99 / max': ({ visible }) => spread(visible),
  'CPU of the database, µs a request': cpuOf('database'),
  'CPU of the wiki, µs a request': cpuOf('wiki'),
  'CPU of the clients, µs a request': cpuOf('clients'),
  'conflicts by page: the page changed while the editor was open': ({ byPage }) => count(byPage),
  'conflicts by paragraph: the wiki showed both versions': ({ byParagraph }) => count(byParagraph),
  'merged, but saved again to match the source': ({ corrected }) => count(corrected),
  'requests repeated after 503': ({ repeated }) => count(repeated),
  'final pages that differ from the source': ({ wrongPages }) => count(wrongPages),
};

/** Returns the result in the form of `../shared/report.mjs`. Goals need a run on Selfman, which comes first. */
export function resultOf(trace, runs) {
  const method = [
    `32 clients replay ${count(trace.length)} revisions of ${count(runs[0].pages)} pages against [the wiki](../../examples/wiki), in the order of their time and without pauses. The trace is the history of WebPlatform.org, by its contributors (CC BY 3.0, some pages CC BY-SA), from the repository \`webplatform/docs\`.`,
    'An edit has 20 reads: the editor, 14 pages, a history, a diff, backlinks, a search and the recent changes. Edits of one page are saved in their order, but their editors are open at the same time. Such an edit sends its own change on the text that it saw, and the wiki merges it. After a conflict the client saves the text of the source. It does so too if the merge gave another text, as when an edit undoes one that it has not seen.',
    'Two instances of the wiki get the requests directly, without an ingress. They use three peers, or a PostgreSQL primary with one synchronous standby. Both sync an edit to two disks before they answer, and all reads are current. All processes share one machine.',
    `${new Date().toISOString().slice(0, 10)}, ${cpus().length} cores (${cpus()[0].model}), Node ${process.versions.node}.`,
  ].join('\n\n');
  const rows = Object.entries(figures).map(([name, figureOf]) => [name, ...runs.map(figureOf)]);
  return { method, columns: ['', ...runs.map(({ name }) => name)], rows, goals: goalsOf(runs) };
}

function goalsOf([ours, rival]) {
  if (ours.name !== 'Selfman') return [];
  const atLeast = (what, figure, least) => ({ what, figure, goal: `at least ${count(least)}`, isMet: figure >= least });
  const visibleMs = percentile(ours.visible, 0.99);
  return [
    atLeast(rateTitle, rateOf(ours), rateGoal),
    ...(rival ? [atLeast("share of PostgreSQL's rate", rateOf(ours) / rateOf(rival), ratioGoal)] : []),
    { what: 'an open page is notified, p99, ms', figure: visibleMs, goal: 'at most 1,000', isMet: visibleMs <= 1_000 },
    { what: 'final pages that differ', figure: ours.wrongPages, goal: 'none', isMet: ours.wrongPages === 0 },
  ];
}
