/** The workloads that an engine opts into by supplying their client. */
export const WORKLOAD_NAMES = ['administration', 'membership', 'queue', 'removal', 'retries', 'kv', 'watch'] as const
/** Users could give these names to their own workloads before they were built in, and still can. */
export const SHARED_WORKLOAD_NAMES: readonly string[] = ['watch']
export type WorkloadName = (typeof WORKLOAD_NAMES)[number]
