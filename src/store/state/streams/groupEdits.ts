import { unreachable } from '../../../foundation/base/index.ts';
import type { SimpleAnswer, StreamEdit } from '../../command/index.ts';
import type { StateData } from '../stateData.ts';
import { claim, claimNext } from './claims.ts';
import { Group, validateNames, validateRoom } from './group.ts';
import type { Stream } from './stream.ts';
import { integer, noGroup, noStream, refusal } from './streamAnswers.ts';

type GroupEdit = Extract<StreamEdit, { readonly group: string }>;
type Creation = Extract<GroupEdit, { readonly kind: 'createGroup' }>;

export function editGroup(data: StateData, stream: Stream, does: GroupEdit): SimpleAnswer {
  if (does.kind === 'createGroup') return create(data, stream, does);

  const group = Group.of(stream, does.group);
  if (group === undefined) {
    if (does.kind === 'acknowledge') return integer(0);
    return !stream.exists ? noStream : does.kind === 'removeGroup' ? integer(0) : noGroup;
  }

  const answer = validateConsumer(stream, group, does) ?? change(data, stream, group, does);
  group.close();
  return answer;
}

function create(data: StateData, stream: Stream, { group, lastId, entriesRead, creates }: Creation): SimpleAnswer {
  if (!stream.exists && !creates) return noStream;
  if (Group.of(stream, group) !== undefined) return refusal('groupExists', 'Consumer Group name already exists');
  const refused = validateNames(stream.key, group, '') ?? validateRoom(stream);
  if (refused !== undefined) return refused;
  Group.create(stream, group, lastId ?? stream.header.lastId, entriesRead);
  return { kind: 'ok', version: data.version };
}

/** An error if the edit would add rows that cannot be stored. */
function validateConsumer(stream: Stream, group: Group, does: GroupEdit): SimpleAnswer | undefined {
  if (!('consumer' in does) || does.kind === 'removeConsumer') return undefined;
  const mayGrow = group.consumer(does.consumer) === undefined || (does.kind === 'claim' && does.isForced);
  return mayGrow ? (validateNames(stream.key, group.name, does.consumer) ?? validateRoom(stream)) : undefined;
}

function change(data: StateData, stream: Stream, group: Group, does: Exclude<GroupEdit, Creation>): SimpleAnswer {
  switch (does.kind) {
    case 'moveGroup':
      group.update({ lastId: does.lastId ?? stream.header.lastId, entriesRead: does.entriesRead });
      return { kind: 'ok', version: data.version };
    case 'removeGroup':
      group.remove();
      return integer(1);
    case 'createConsumer':
      if (group.consumer(does.consumer) !== undefined) return integer(0);
      group.touch(does.consumer, Math.floor(data.timeMs), false);
      return integer(1);
    case 'removeConsumer':
      return integer(group.removeConsumer(does.consumer));
    case 'acknowledge':
      return integer(does.ids.filter((id) => group.release(id)).length);
    case 'claim':
      return claim(data, stream, group, does);
    case 'claimNext':
      return claimNext(data, stream, group, does);
    default:
      return unreachable(does);
  }
}
