import type {ClusterReport} from './results.ts'

/** ` (orders -> invoices)`; empty for a report that does not name the topics. */
export function topicsOfService({inputs = [], outputs = []}: NonNullable<ClusterReport['program']>): string {
  const [from, to] = [inputs.join(', '), outputs.join(', ')]
  if (from && to) return ` (${from} -> ${to})`
  return from ? ` (reads ${from})` : to && ` (writes ${to})`
}

/** What a report's heading names: the service and its topics, the command, or else the suite. */
export function subjectOf({suite, cluster}: {suite: string; cluster?: ClusterReport}): string {
  return cluster?.program
    ? `${cluster.program.command}${topicsOfService(cluster.program)}`
    : (cluster?.command?.run ?? cluster?.command?.adapter ?? suite)
}
