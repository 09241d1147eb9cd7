/** The workloads that an engine opts into by supplying their client. */
export const WORKLOAD_NAMES = ['administration', 'membership', 'queue', 'removal', 'retries', 'kv', 'watch'] as const
export type WorkloadName = (typeof WORKLOAD_NAMES)[number]
