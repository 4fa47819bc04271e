import { minuteMs, secondMs } from '../limits.ts';
import { type Row, row } from '../row.ts';

export const streamRows: readonly Row[] = [
  row({
    id: 'stream/NAME',
    severity: 'critical',
    alert: { name: 'StreamFailing', afterMs: 20 * secondMs },
    when: 'a video stream fails, or refuses new viewers',
    nextStep: 'See `selfman tv list`.',
    source: 'streams',
    *find(streams) {
      for (const { name, state, problem, isFull } of streams) {
        if (state === 'failing') yield { name, cause: `The stream ${name} fails: ${problem}` };
        else if (isFull && state !== 'stopped')
          yield { name, cause: `The stream ${name} refuses new viewers, because the peers can send no more` };
      }
    },
  }),
  row({
    id: 'stream-starting/NAME',
    severity: 'warning',
    alert: { name: 'StreamNotStarting', afterMs: 40 * secondMs },
    when: 'a video stream has no picture yet. One that waits for its encoder does not count',
    nextStep: 'If it lasts, check its source.',
    source: 'streams',
    *find(streams) {
      for (const { name, state } of streams)
        if (state === 'starting') yield { name, cause: `The stream ${name} has no picture yet` };
    },
  }),
  row({
    id: 'stream-recording/NAME',
    severity: 'critical',
    alert: { name: 'StreamRecordingStopped', afterMs: 10 * secondMs },
    when: 'a peer has stopped recording a live stream, for example because its disk is full',
    nextStep: 'Check the disk of that peer. The live stream goes on, and the recorded part stays.',
    source: 'streams',
    *find(streams) {
      for (const { name, recording } of streams) {
        if (!recording?.problem) continue;

        const extent = recording.peers.length === 0 ? 'has stopped' : `continues only on ${recording.peers.join(', ')}`;
        yield { name, cause: `The recording of ${name} ${extent}: ${recording.problem}` };
      }
    },
  }),
  row({
    id: 'stream-ending/NAME',
    severity: 'warning',
    alert: { name: 'StreamRecordingIncomplete', afterMs: 5 * minuteMs },
    when: 'a live stream has ended, and its recording is not complete yet',
    nextStep: 'If it lasts, start the peers that recorded it.',
    source: 'streams',
    *find(streams) {
      for (const { name, state } of streams)
        if (state === 'ending') yield { name, cause: `The recording of ${name} is not complete yet` };
    },
  }),
  row({
    id: 'stream-copies/NAME',
    severity: 'warning',
    alert: { name: 'StreamCopyFailing', afterMs: 5 * minuteMs },
    when: 'a peer cannot store its copy of a video file',
    nextStep: 'Check the disk of that peer.',
    source: 'streams',
    *find(streams) {
      for (const { name, state, problem } of streams)
        if (state === 'ready' && problem !== '') yield { name, cause: `The video ${name} lacks a copy on ${problem}` };
    },
  }),
];
