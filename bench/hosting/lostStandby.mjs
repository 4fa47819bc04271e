import { experimentFor } from './lostPrimary.mjs';

export const experiment = experimentFor('standby', 10, 5);
