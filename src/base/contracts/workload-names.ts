/** The workloads that an engine opts into by supplying their client. */
export const WORKLOAD_NAMES = ['administration', 'membership', 'queue', 'removal', 'retries', 'kv', 'watch'] as const
/** Users could give these names to their own workloads before they were built in, and still can. */
export const SHARED_WORKLOAD_NAMES: readonly string[] = ['watch']
/** The workload of an engine's `generatedCalls`. It runs only where a lab names it. */
export const GENERATED_CALLS = 'generated-calls'
export const BUILT_IN_WORKLOAD_NAMES = [...WORKLOAD_NAMES, GENERATED_CALLS] as const
export type WorkloadName = (typeof BUILT_IN_WORKLOAD_NAMES)[number]
