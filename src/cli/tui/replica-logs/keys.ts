import type {Index} from '../../../base/ids.ts'
import {sectionsOf} from '../../../cluster/replica-logs/diagram.ts'
import {type GroupLogs, lastIndexOf} from '../../../cluster/replica-logs/model.ts'
import {type Key, only, type Pressed} from '../effects.ts'
import type {Model} from '../model.ts'

const PAGE_ENTRIES = 100
/** These keys also open the pane. */
const CURSOR_KEYS: readonly Key[] = ['left', 'right', '[', ']']

/** Undefined for a key that the pane does not handle. */
export function replicaKey(model: Model, key: Key): Pressed | undefined {
  const {logs, cursor} = model.replicas
  const isFocused = model.focus === 'replicas'
  const at = (index: Index | undefined): Pressed =>
    only({...model, focus: 'replicas', replicas: {...model.replicas, cursor: index}})
  if (key === 'd') return at(cursor)
  if (isFocused && cursor !== undefined && (key === 'escape' || key === 'f')) return at(undefined)
  if (CURSOR_KEYS.includes(key) || (isFocused && ['pageup', 'pagedown', 'f'].includes(key)))
    return at(logs && moved(model, logs, key))
  return undefined
}

/** The first key puts the cursor on the last entry of the selected node. */
function moved({replicas: {cursor}, selected}: Model, logs: GroupLogs, key: Key): Index | undefined {
  const edges = sectionsOf(logs).flatMap(({from, to}) => [from, to])
  if (edges.length === 0) return undefined
  const within = (index: Index): Index => Math.max(edges[0], Math.min(index, edges[edges.length - 1]))
  if (cursor === undefined) {
    const own = logs.replicas.find(({name}) => name === `n${selected}`)
    return within(own ? lastIndexOf(own) : Infinity)
  }
  const targets: Record<Key, Index | undefined> = {
    left: cursor - 1,
    right: cursor + 1,
    pageup: cursor - PAGE_ENTRIES,
    pagedown: cursor + PAGE_ENTRIES,
    '[': edges.findLast(edge => edge < cursor),
    ']': edges.find(edge => edge > cursor),
  }
  return within(targets[key] ?? cursor)
}
