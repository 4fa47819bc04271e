import { failure, formatAddress, type HostAndPort, type Result, success } from '../../../foundation/base/index.ts';
import { seatName } from '../../../foundation/membership/index.ts';
import { dialled } from '../../../foundation/world/real/index.ts';
import { readNote, seatFolder, seatsIn } from '../../folder/index.ts';
import { seatPortStep, seatsMax } from '../core/limits.ts';
import type { CheckedOptions } from '../core/options.ts';

const portMax = 65_535;

/**
 * The options of the additional peers of a process: those with a folder, and new ones up to the number in `seats`. The
 * failure says what to do.
 */
export function planThreads(given: CheckedOptions): Result<CheckedOptions[], string> {
  // The name in the folder takes precedence over the option.
  const options = { ...given, name: readNote(given.data)?.name ?? given.name };
  const { data, name, seats } = options;
  const notes = new Map(seatsIn(data).map((seat) => [seat, readNote(seatFolder(data, seat))]));
  const known = [...notes].filter(([, note]) => note?.hasLeft === false).map(([seat]) => seat);
  if (known.length >= seats) return failure(tooFew(options, known));

  const planned = [...known];
  for (let seat = 2; planned.length < seats - 1 && seat <= seatsMax; seat++) {
    if (!planned.includes(seat) && notes.get(seat)?.hasLeft !== true) planned.push(seat);
  }

  if (planned.length < seats - 1) {
    return failure(
      `Folders of peers that have left, below ${data}/seats, leave no room for ${seats} peers. Delete them.`,
    );
  }

  const made = planned.sort((a, b) => a - b).map((seat) => seatOptions(options, seat));
  const beyond = made
    .flatMap(({ listen, redis, http }) => [listen, redis, http])
    .find((at) => (at?.port ?? 0) > portMax);

  if (beyond !== undefined)
    return failure(
      `A peer thread of ${name} would need port ${beyond.port}. Use lower ports: the maximum is ${portMax}.`,
    );

  const twice = neededTwice([options, ...made]);
  return twice === undefined
    ? success(made)
    : failure(
        `Two peers of this process would listen at ${twice}, because the ports of each one are ${seatPortStep} higher than those of the one before. ` +
          `Use ports that are not ${seatPortStep} apart.`,
      );
}

/** The first address that several of the peers would listen at. */
function neededTwice(peers: readonly CheckedOptions[]): string | undefined {
  const all = peers.flatMap(({ listen, redis, http }) => [listen, redis, http]);
  const fixed = all.flatMap((at) => (at === undefined || at.port === 0 ? [] : [formatAddress(at)]));
  return fixed.find((address, i) => fixed.indexOf(address) !== i);
}

function tooFew(options: CheckedOptions, known: readonly number[]): string {
  const { data, name, seats } = options;
  const there = known.length + 1;
  const surplus = known.slice(seats - 1);
  const names = surplus.map((seat) => seatName(name, seat));
  const commands = surplus.map((seat, i) => `selfman leave ${names[i]} --http ${pageOf(options, seat)}`);
  return (
    `${data} has ${there} peers. With the option \`seats\` at ${seats}, ${names.join(' and ')} would not start. Set it to ${there}. ` +
    `To remove peers for good, run ${commands.join(' and ')} after the start.`
  );
}

/**
 * The HTTP address of a peer thread for a command, or the placeholder ADDRESS if its port is not known before the
 * start.
 */
function pageOf(options: CheckedOptions, seat: number): string {
  const { listen, http } = seatOptions(options, seat);
  return http === undefined || http.port === 0 ? 'ADDRESS' : dialled(formatAddress(http), formatAddress(listen));
}

/** The options of the process with the name, folder and ports of one peer thread. */
function seatOptions(options: CheckedOptions, seat: number): CheckedOptions {
  const at = ({ host, port }: HostAndPort): HostAndPort => {
    return { host, port: port === 0 ? 0 : port + seatPortStep * (seat - 1) };
  };
  const { name, data, listen, advertise, redis, http } = options;
  return {
    ...options,
    name: seatName(name, seat),
    data: seatFolder(data, seat),
    listen: at(listen),
    advertise: advertise && at(advertise),
    redis: redis && at(redis),
    http: http && at(http),
    seats: 1,
  };
}
