import { appMutants } from './appMutants.ts';
import { changeLogSeedMutants } from './changeLogMutants.ts';
import { clientSeedMutants } from './clientMutants.ts';
import { dataMutants } from './dataMutants.ts';
import { mergeMutants } from './mergeMutants.ts';
import { mutants } from './mutants.ts';
import { pipelineMutants } from './pipelineMutants.ts';
import { placementMutants } from './placementMutants.ts';
import { quarantineSeedMutants } from './quarantineMutants.ts';
import { ringMutants } from './ringMutants.ts';
import { scriptMutants } from './scriptMutants.ts';
import { systemMutants } from './systemMutants.ts';
import { transactionMutants } from './transactionMutants.ts';
import { volumeMutants } from './volumeMutants.ts';

/** All mutants that seeds of the simulator catch. */
export const seedMutants = [
  ...mutants,
  ...mergeMutants,
  ...placementMutants,
  ...transactionMutants,
  ...systemMutants,
  ...ringMutants,
  ...clientSeedMutants,
  ...appMutants,
  ...scriptMutants,
  ...pipelineMutants,
  ...dataMutants,
  ...volumeMutants,
  ...quarantineSeedMutants,
  ...changeLogSeedMutants,
];
