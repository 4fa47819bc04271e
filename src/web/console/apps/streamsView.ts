import { type ComponentChildren, h, type JSX } from 'preact';
import type { LoginReport, StreamReport } from '../../../management/httpApi/index.ts';
import { action } from '../parts/actions.ts';
import { sendChange } from '../parts/changeRequests.ts';
import { useEvents } from '../parts/events.ts';
import { amount, size } from '../parts/format.ts';
import { card, link, table, toned, whenLoaded } from '../parts/layout.ts';
import type { ViewProps } from '../parts/route.ts';

const titles = [
  'Stream',
  'State',
  'Source',
  'Viewers',
  'Sites',
  'Sent by peers',
  'Copies sent now',
  'Ingest',
  'Coordinator',
  'Action',
];

export function StreamsView({ login }: ViewProps): JSX.Element {
  const streams = useEvents<readonly StreamReport[]>('tv?watch');
  const empty = 'None yet. selfman tv publish --test starts one.';
  return card(
    'Video streams',
    undefined,
    whenLoaded(streams, (all) => table('Streams', titles, all, (one) => rowOf(one, login), empty)),
  );
}

function rowOf(stream: StreamReport, login: LoginReport): ComponentChildren[] {
  const { name, state, problem, source, viewers, sites, originBytes, originCopies, isFull, urls } = stream;
  const severity = state === 'failing' ? 'bad' : (state === 'live' || state === 'ready') && !isFull ? 'good' : 'warn';
  const url = urls.find((one) => /^https?:/.test(one.url))?.url;
  return [
    url === undefined ? name : link(url, name),
    h(
      'span',
      { class: 'text' },
      toned(severity, [state, problem, isFull ? 'new viewers are refused' : ''].filter(Boolean).join(': ')),
    ),
    ...[source, viewers?.toLocaleString('en'), sites?.toLocaleString('en'), size(originBytes)],
    ...[originCopies !== null && amount(originCopies), stream.ingest, stream.coordinator],
    login.mayOperate && switchButton(stream, login),
  ];
}

function switchButton({ name, state }: StreamReport, login: LoginReport): JSX.Element {
  const [verb, text, outcome] =
    state === 'stopped'
      ? ['Start', 'Viewers can watch it again.', 'is starting']
      : ['Stop', 'Its viewers are disconnected. Its files stay.', 'is stopped'];
  const operation = verb.toLowerCase();
  return action(
    verb,
    { verb, text, title: `${verb} the stream ${name}`, command: `selfman tv ${operation} ${name}` },
    async () => {
      await sendChange(login, 'POST', `tv/${name}/${operation}`);
      return `The stream ${name} ${outcome}.`;
    },
  );
}
