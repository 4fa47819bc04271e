import { readFileSync } from 'node:fs';
import { failure, type Result, success } from '../../base/index.ts';
import { connectionFilesMin, filesReserved } from './limits.ts';

/** How many connections the ports of one peer accept, so that files for its disk and its own calls are always left. */
export interface FileBudget {
  /** Redis clients. */
  readonly clients: number;
  readonly http: number;
  /** Connections from other peers. As many are left for those to other peers. */
  readonly peers: number;
}

/** Divides the file limit of a process among its peers and their ports. The failure says what to do. */
export function fileBudget(fileLimit: number, peers: number): Result<FileBudget, string> {
  const rest = Math.floor(fileLimit / peers) - filesReserved;
  if (rest < connectionFilesMin) {
    const needed = peers * (filesReserved + connectionFilesMin);
    return failure(
      `this process may open only ${fileLimit} files, and needs at least ${needed}. Raise the limit with ulimit -n 65536, or with LimitNOFILE in its systemd unit`,
    );
  }
  return success({ clients: Math.floor(rest * 0.6), http: Math.floor(rest * 0.15), peers: Math.floor(rest * 0.12) });
}

/** The number of files that this process may open. Node raises it to the hard limit when it starts. */
export function openFileLimit(): number {
  const limit = Number(process.platform === 'linux' ? limitOnLinux() : limitInReport());
  return limit > 0 ? limit : Number.MAX_SAFE_INTEGER;
}

function limitOnLinux(): string | undefined {
  try {
    return /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1'))?.[1];
  } catch {
    return limitInReport();
  }
}

/** Slower, because a report describes the whole process. */
function limitInReport(): string | undefined {
  const { userLimits } = process.report.getReport() as { userLimits?: { open_files?: { soft: number | string } } };
  return userLimits?.open_files?.soft.toString();
}
