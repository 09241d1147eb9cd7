import type {ClusterReport} from '../lab/results.ts'

/** The facts below the heading have the whole command. */
const COMMAND_CHARACTERS = 60

/** ` (orders -> invoices)`; empty for a report that does not name the topics. */
export function topicsOfService({inputs = [], outputs = []}: NonNullable<ClusterReport['program']>): string {
  const [from, to] = [inputs.join(', '), outputs.join(', ')]
  if (from && to) return ` (${from} -> ${to})`
  return from ? ` (reads ${from})` : to && ` (writes ${to})`
}

/** What a report's heading names: the service and its topics, the command, or else the suite. */
export function subjectOf({suite, cluster}: {suite: string; cluster?: ClusterReport}): string {
  if (cluster?.program) return `${cluster.program.command}${topicsOfService(cluster.program)}`
  const command = cluster?.command?.run ?? cluster?.command?.adapter ?? suite
  return cluster?.command && command.length > COMMAND_CHARACTERS ? `${command.slice(0, COMMAND_CHARACTERS)}…` : command
}
