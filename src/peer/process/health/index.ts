/** Observations for the table of conditions. */

export { HealthService } from './healthService.ts';
