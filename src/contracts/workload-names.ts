/** The workloads that an engine opts into by supplying their client. */
export const WORKLOAD_NAMES = ['retries', 'queue'] as const
export type WorkloadName = (typeof WORKLOAD_NAMES)[number]
