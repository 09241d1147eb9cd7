import type {Action} from '../../contracts/action.ts'
import {damage} from './damage.ts'
import {heal} from './heal.ts'
import {clock, disk} from './inside.ts'
import {kill} from './kill.ts'
import {mark} from './mark.ts'
import {add, remove, replace} from './members.ts'
import {link, partition, request} from './network.ts'
import {pause} from './pause.ts'
import {repair} from './repair.ts'
import {restart} from './restart.ts'
import {resume} from './resume.ts'
import {start} from './start.ts'
import {stop} from './stop.ts'
import type {Verb} from './verb.ts'

/** Everything that can be done to a cluster. */
const VERBS: {readonly [D in Action['do']]: Verb<D>} = {
  kill,
  stop,
  start,
  restart,
  pause,
  resume,
  damage,
  partition,
  link,
  request,
  clock,
  disk,
  heal,
  repair,
  add,
  remove,
  replace,
  mark,
}

export function verbOf(action: Action): Verb<Action['do']> {
  // The verb under an action's name takes that action.
  return VERBS[action.do] as unknown as Verb<Action['do']>
}
