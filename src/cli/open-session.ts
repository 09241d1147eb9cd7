import type {Command} from '@oclif/core'
import type {Requester} from '../base/contracts/action.ts'
import type {ClusterPlace} from '../cluster/supervisor/registry.ts'
import {ClusterHost} from './dashboard-host.ts'
import {tildePath} from './status-table.ts'
import {hasUnicode} from './terminal.ts'
import type {CommandFlags} from './tui/completion.ts'
import type {Session} from './tui/session.ts'

/**
 * Opens the dashboard on this terminal. `fromStart` starts a workload and asks before quitting. `task` starts the tour
 * at that task.
 */
export async function openSession(
  place: ClusterPlace,
  o: {
    commands: readonly Command.Cached[]
    clusterFlag: string
    requester: Requester
    colour: boolean
    fromStart?: boolean
    task?: number
  },
): Promise<Session> {
  const {requester, colour, fromStart = false, clusterFlag, task} = o
  // Imported lazily, because it loads ink and react.
  const [{Session}, {initialModel}, {tourFrom}] = await Promise.all([
    import('./tui/session.ts'),
    import('./tui/model.ts'),
    import('./tui/tour/guide.ts'),
  ])
  const dir = tildePath(place.dir)
  const model = initialModel({
    name: place.name,
    clusterFlag,
    dir,
    commands: flagsOf(o.commands),
    asksOnLeave: fromStart,
    nowMs: Date.now(),
  })
  const session = new Session({
    host: new ClusterHost(place, requester, o.commands),
    model: task === undefined ? model : {...model, tour: tourFrom(task)},
    stdin: process.stdin,
    stdout: process.stdout,
    colour,
    unicode: hasUnicode(process.env),
    load: fromStart,
  })
  // Leave the alternate screen first, so that the error stays visible.
  process.prependListener('uncaughtException', () => session.close())
  process.prependListener('unhandledRejection', () => session.close())
  return session
}

function flagsOf(commands: readonly Command.Cached[]): CommandFlags {
  const listed = commands.filter(({hidden, id, aliases}) => !hidden && !aliases.includes(id))
  return Object.fromEntries(
    listed.map(({id, flags}) => [
      id.replaceAll(':', ' '),
      Object.entries(flags).flatMap(([name, {hidden}]) => (hidden ? [] : `--${name}`)),
    ]),
  )
}
