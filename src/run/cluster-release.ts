import type {Requester} from '../base/contracts/action.ts'
import type {ClusterSnapshot} from '../base/contracts/supervisor-protocol.ts'
import {messageOf} from '../base/errors.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {type ClusterPlace, connect} from '../cluster/supervisor/registry.ts'

/** A heal waits for links, a start for a leader and for nodes that catch up. */
const WITHIN_MS = 90_000
const POLL_MS = 200

/** The state of a cluster whose run ended without releasing it: `whole` if its nodes run and no fault is active. */
export interface ClusterRelease {
  whole: boolean
  words: string
  /** The command to run if the cluster was not restored. */
  next?: string
}

/** Waits until the cluster's supervisor has undone the run's faults, and returns the result. */
export async function awaitRelease(place: ClusterPlace, who: Requester, withinMs = WITHIN_MS): Promise<ClusterRelease> {
  try {
    const client = await connect(place, who)
    try {
      let snapshot = await client.snapshot()
      const isFree = async (): Promise<boolean> => {
        snapshot = await client.snapshot()
        return snapshot.heldBy === undefined
      }
      if (snapshot.heldBy !== undefined) await timeoutClock.until(isFree, {withinMs, everyMs: POLL_MS})
      if (snapshot.heldBy !== undefined)
        return {
          whole: false,
          words: `${place.name} is still locked by ${snapshot.heldBy}.`,
          next: `chronik status -c ${place.name}`,
        }
      return stateInWords(snapshot, `-c ${place.name}`)
    } finally {
      client.close()
    }
  } catch (error) {
    return {whole: false, words: `${place.name} could not be restored: ${messageOf(error)}`}
  }
}

function stateInWords(
  {
    cluster,
    nodes,
    faults = [],
  }: Pick<ClusterSnapshot, 'cluster' | 'faults'> & {
    nodes: ReadonlyArray<Pick<ClusterSnapshot['nodes'][number], 'id' | 'state'>>
  },
  here: string,
): ClusterRelease {
  const left = [
    ...nodes.filter(n => n.state !== 'up').map(n => `n${n.id} is ${n.state}`),
    ...faults.map(f => `${f.name} (${f.kind}) is still active`),
  ]
  return left.length === 0
    ? {whole: true, words: `${cluster} was restored by its supervisor: all nodes are up and no fault is active`}
    : {
        whole: false,
        words: `${cluster} was not fully restored: ${left.join(', ')}.`,
        next: `chronik heal --start ${here}`,
      }
}
