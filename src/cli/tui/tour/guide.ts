import {groupName, METADATA_GROUP} from '../../../base/ids.ts'
import {act, type Key, only, type Pressed, withMessage} from '../effects.ts'
import {focused, isRunning} from '../focused.ts'
import {type Model, type Tour, withGroup} from '../model.ts'
import {seenIn} from './seen.ts'
import {TASKS} from './tasks.ts'

const LOAD_PARTITION = groupName('load', 0)

export function tourFrom(at: number): Tour {
  return {at, state: 'new', events: [], explanation: '', done: []}
}

/** Advances the tour: prepares the cluster for the task, or tests whether the task is complete. */
export function guided(model: Model): Pressed {
  const {tour, snapshot} = model
  if (!tour || !snapshot || model.gone || tour.state === 'done') return only(model)
  const task = TASKS[tour.at]
  if (tour.state === 'asked') {
    const seen = seenIn(model)
    if (task.ofLeader && seen?.was.leader === 0 && seen.now.leader !== 0) return only(asked(model, tour))
    const explanation = seen && task.done(seen)
    return only(
      explanation ? {...model, tour: {...tour, state: 'done', explanation, done: [...tour.done, tour.at]}} : model,
    )
  }
  const isIdle = task.showsLogs && !model.loads.some(({acked}) => acked > 0)
  if (isIdle && model.loads.length === 0 && model.ownLoad === undefined && tour.state === 'new')
    return only({...model, ownLoad: 'starting', tour: {...tour, state: 'preparing'}}, {effect: 'load', on: true})
  if (isIdle && snapshot.health === 'HEALTHY') return only(model)
  if (task.showsLogs && model.group !== LOAD_PARTITION) return guided(withGroup(model, LOAD_PARTITION))
  const needed = task.needs(focused(model) ?? snapshot)
  if (!needed) return only(asked(model, tour))
  // Send one action at a time, and never twice: the snapshot may be older than the action's result.
  if (tour.requested === needed.do || (tour.state === 'preparing' && model.command.state === 'running'))
    return only(model)
  const started = act(model, needed)
  return {...started, model: {...started.model, tour: {...tour, state: 'preparing', requested: needed.do}}}
}

/** Starts the task. The first one selects a follower, because selecting the leader would complete it. */
function asked(model: Model, tour: Tour): Model {
  const {snapshot} = model
  const other = snapshot?.nodes.find(n => n.id !== snapshot.leader && isRunning(n))
  const from = tour.at === 0 && other ? {...model, selected: other.id} : model
  const focus = TASKS[tour.at].showsLogs ? 'replicas' : model.focus
  return {...from, focus, tour: {...tour, state: 'asked', events: [], before: {...from, tour: undefined}}}
}

function begun(model: Model, tour: Tour, at: number): Pressed {
  const fresh: Tour = {...tourFrom(at), done: tour.done}
  return guided({
    ...withGroup(model, TASKS[at].showsLogs ? LOAD_PARTITION : METADATA_GROUP),
    focus: 'events',
    zoomed: false,
    tour: fresh,
  })
}

/** Handles the tour's own keys. Undefined for any other key. */
export function tourKey(model: Model, key: Key): Pressed | undefined {
  const {tour} = model
  if (!tour) return undefined
  if (model.gone) return key === 'q' ? undefined : only(model)
  const last = tour.at === TASKS.length - 1
  switch (key) {
    case 'enter':
      return tour.state === 'done' && !last && model.focus !== 'verify' ? begun(model, tour, tour.at + 1) : undefined
    case 'n':
      return last ? only(model) : begun(model, tour, tour.at + 1)
    case 'a':
      return begun(model, tour, tour.at)
    case 'N':
      return begun(model, tour, Math.max(0, tour.at - 1))
    case 'D':
      return withMessage(model, 'D: press q to quit the tour and remove this cluster')
    default:
      return undefined
  }
}
