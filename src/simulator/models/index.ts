/** Models of the programs that a runner starts. */

export { type Disk, type PostgresHost, PostgresModel } from './postgresModel.ts';
export { type Behaviour, type SimulatedRun, SimulatedRunner } from './simulatedRunner.ts';
export { Stage } from './stage.ts';
