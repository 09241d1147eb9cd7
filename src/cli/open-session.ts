import type {Requester} from '../contracts/action.ts'
import type {ClusterPlace} from '../supervisor/registry.ts'
import type {Session} from '../tui/session.ts'
import {DashboardWorld} from './dashboard-world.ts'
import {tildePath} from './status-table.ts'
import {hasUnicode} from './terminal.ts'

/**
 * The dashboard of a cluster on this terminal. `fromStart`: it begins with a load, and asks on leaving. `task`: the
 * guide of the tour is over it, and begins there.
 */
export async function openSession(
  place: ClusterPlace,
  o: {here: string; requester: Requester; colour: boolean; fromStart?: boolean; task?: number},
): Promise<Session> {
  const {requester: asker, colour, fromStart = false, here, task} = o
  // ink and react come with it: loaded only here.
  const [{Session}, {initialModel}, {tourFrom}] = await Promise.all([
    import('../tui/session.ts'),
    import('../tui/model.ts'),
    import('../tui/tour/guide.ts'),
  ])
  const dir = tildePath(place.dir)
  const model = initialModel({name: place.name, here, dir, asksOnLeave: fromStart, nowMs: Date.now()})
  const session = new Session({
    world: new DashboardWorld(place, asker, here),
    model: task === undefined ? model : {...model, tour: tourFrom(task)},
    stdin: process.stdin,
    stdout: process.stdout,
    colour,
    unicode: hasUnicode(process.env),
    load: fromStart,
  })
  // A failure of ours is printed where it can be read: on the screen that was there before.
  process.prependListener('uncaughtException', () => session.close())
  process.prependListener('unhandledRejection', () => session.close())
  return session
}
