import {type ClusterSnapshot, isDown} from '../../base/contracts/supervisor-protocol.ts'
import {nodeNames} from '../../base/node-names.ts'

/** Something that keeps a session from being judged completely. */
export interface Obstacle {
  seen: string
  /** The command that removes it, without the cluster's flag. */
  next: string
  /** Clients may get old data meanwhile, which would look like a loss. */
  preventsReads: boolean
}

export function obstaclesIn({faults = [], nodes, heldBy}: ClusterSnapshot, actionsInProgress: number): Obstacle[] {
  const active = faults.filter(({kind}) => kind !== 'kill' && kind !== 'stop')
  const down = nodes.filter(isDown).map(({id}) => id)
  const others = nodes.filter(node => !isDown(node) && node.state !== 'up' && node.state !== 'paused')
  const obstacles: Obstacle[] = active.map(({name, kind, what}) => ({
    seen: `${name} is still in force (${kind} ${what})`,
    next: 'chronik heal',
    preventsReads: true,
  }))
  if (down.length > 0) {
    const seen = `${nodeNames(down)} ${down.length === 1 ? 'is' : 'are'} down`
    obstacles.push({seen, next: 'chronik start', preventsReads: false})
  }
  for (const {id, state} of others) {
    const next = state === 'refused' ? `chronik repair ${id}` : 'chronik status'
    obstacles.push({seen: `n${id} has the state "${state}"`, next, preventsReads: false})
  }
  if (heldBy !== undefined || actionsInProgress > 0) {
    const seen = heldBy === undefined ? 'an action is in progress' : `the cluster is locked by ${heldBy}`
    obstacles.push({seen, next: 'chronik events -f', preventsReads: true})
  }
  return obstacles
}
