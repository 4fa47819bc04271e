import { failure, type Result, success } from '../../foundation/base/index.ts';
import type { SelfTestResult } from '../../management/httpApi/index.ts';
import type { PageReply, PinnedImage } from '../hosting/index.ts';
import { type ConversionHost, type ConversionJob, runConversion } from './conversionJob.ts';
import type { ImageJob, ImageJobs, RegistryJob, TrialJob } from './drivers/index.ts';
import type { PageJob, PageRequests, ServedUrlsJob } from './pageRequests.ts';
import type { ImageTrial } from './postgres/index.ts';
import type { SelfTest, SelfTestJob } from './selfTest/index.ts';
import type { TunnelEntry, TunnelJob, Tunnels } from './tunnels.ts';

/** Work for a client that waits at this peer. It ends when that client leaves. */
export type Job = ImageJob | RegistryJob | TrialJob | ConversionJob | TunnelJob | SelfTestJob | PageJob | ServedUrlsJob;

const jobKinds: readonly Job['kind'][] = [
  ...(['image', 'registry', 'trial', 'conversion'] as const),
  ...(['tunnel', 'selfTest', 'page', 'servedUrls'] as const),
];

export function isJob(message: { readonly kind: string }): message is Job {
  return jobKinds.some((kind) => kind === message.kind);
}

export interface JobResults {
  readonly image: PinnedImage;
  readonly registry: readonly string[];
  readonly trial: ImageTrial;
  readonly page: PageReply;
  readonly servedUrls: readonly string[];
  readonly conversion: undefined;
  readonly tunnel: TunnelEntry;
  readonly selfTest: readonly SelfTestResult[];
}

export type JobOutcome<Kind extends Job['kind'] = Job['kind']> = Result<JobResults[Kind], string>;

export interface JobsHost extends ConversionHost {
  readonly images: ImageJobs;
  readonly tunnels: Tunnels;
  readonly pages: PageRequests;
  readonly selfTest: SelfTest;
  /** Returns the name of this peer. */
  self(): string;
}

type Say = (line: string) => void;

/** The jobs that run on this machine. */
export class Jobs {
  readonly #host: JobsHost;
  readonly #running = new Map<string, AbortController>();

  constructor(host: JobsHost) {
    this.#host = host;
  }

  /** `say` gets the progress. */
  async run(job: Job, say: Say): Promise<JobOutcome> {
    const abort = new AbortController();
    this.#running.set(job.id, abort);

    try {
      return success(await this.#start(job, say, abort.signal));
    } catch (error) {
      return failure((error as Error).message);
    } finally {
      this.#running.delete(job.id);
    }
  }

  cancel(id: string): void {
    this.#running.get(id)?.abort(new Error('the client has left'));
  }

  #start(job: Job, say: Say, signal: AbortSignal): Promise<JobResults[Job['kind']]> {
    const host = this.#host;

    switch (job.kind) {
      case 'image':
        return host.images.run(job, host.self(), say, signal);
      case 'registry':
        return host.images.ask(job, signal);
      case 'trial':
        return host.servers.tryImage(job, signal);
      case 'conversion':
        return runConversion(host, job, say, signal);
      case 'tunnel':
        return host.tunnels.entryTo(job.target);
      case 'selfTest':
        return host.selfTest.run();
      case 'page':
        return host.pages.read(job, signal);
      case 'servedUrls':
        return Promise.resolve(host.pages.servedUrls(job));
    }
  }
}
