/** Metrics for Prometheus. */

export { metricsOf } from './metrics.ts';
