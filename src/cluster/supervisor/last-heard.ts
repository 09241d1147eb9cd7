import type {Requester} from '../../base/contracts/action.ts'
import type {NodeView} from '../../base/contracts/supervisor-protocol.ts'
import {oneLine} from '../../base/one-line.ts'
import {SupervisorClient} from './client.ts'
import {lastLine} from './processes/node-output.ts'
import {readSupervisor} from './registry.ts'

const RESPONSE_TIMEOUT_MS = 1_000
const LINE_MAX = 200

/** The nodes of a cluster that is starting; none while its supervisor does not respond. */
export async function startingNodes(dir: string, who: Requester): Promise<NodeView[]> {
  try {
    const client = await SupervisorClient.connect(readSupervisor(dir)?.socket ?? '', who, {
      timeoutMs: RESPONSE_TIMEOUT_MS,
    })
    return (await client.snapshot().finally(() => client.close())).nodes
  } catch {
    return []
  }
}

/** `n2 up, candidate at term 9; it printed last: …` */
export function lastHeard({id, state, role, term, logFile, logFrom}: NodeView): string {
  const line = lastLine(logFile, logFrom)
  const printed = line ? `last: ${oneLine(line).slice(0, LINE_MAX)}` : 'nothing'
  return `n${id} ${state}${role ? `, ${role} at term ${term}` : ''}; it printed ${printed}`
}
