import type { Remembered } from '../../../../../management/httpApi/index.ts';
import type { Container, StoredService } from '../../../service/index.ts';
import type { Open } from '../../fieldRow.ts';
import type { Findings } from '../model/findings.ts';
import type { Setting } from '../model/setting.ts';
import type { Variables } from '../model/variables.ts';
import type { ProjectFolder } from '../projectFolder.ts';
import type { Templates } from './templates.ts';

/** The parts of a project that all of its services share. */
export interface Surroundings {
  readonly model: Setting;
  readonly project: ProjectFolder;
  readonly findings: Findings;
  readonly variables: Variables;
  readonly remembered: Remembered;
  /** The names of the volumes that the application has. */
  readonly volumes: readonly string[];
}

/** A service while it is read. */
export interface Draft extends Surroundings {
  /** Its key is the name in the file. */
  readonly definition: Setting;
  readonly service: Open<StoredService>;
  /** The container of `service`. */
  readonly container: Open<Container>;
  readonly templates: Templates;
  /** Its variables with their values, also those of `env_file`. */
  readonly environment: Map<string, Setting>;
  /** The labels of its `label_file`. */
  readonly fileLabels: Map<string, string>;
  readonly ports: PortMapping[];
  /** They become mounts when it is known which services write to them. */
  readonly binds: Bind[];
  /** Its file mounts the Docker socket. */
  hasLostSocket?: true;
  /** Its file says `public: true`, which sets aside the labels that guard it. */
  isForEveryone?: boolean;
}

export interface PortMapping {
  readonly setting: Setting;
  readonly target: number;
  /** Missing if Docker would choose one. */
  readonly published: number | undefined;
  /** It is bound to one address, such as that of loopback. */
  readonly isRestricted: boolean;
  /** See `opensOnDemand`. */
  readonly isOnDemand: boolean;
}

/** A path of the project in a container. */
export interface Bind {
  /** Its text is the path. */
  readonly source: Setting;
  readonly target: string;
  readonly isReadOnly: boolean;
}

/** Reads one key of a service. */
export type ReadKey = (setting: Setting, draft: Draft) => void;
