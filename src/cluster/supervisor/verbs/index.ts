import type {Action} from '../../faults/catalogue.ts'
import {damage} from './damage.ts'
import {heal} from './heal.ts'
import * as inside from './inside.ts'
import {kill} from './kill.ts'
import {mark} from './mark.ts'
import * as members from './members.ts'
import * as network from './network.ts'
import {pause} from './pause.ts'
import {repair} from './repair.ts'
import {restart} from './restart.ts'
import {resume} from './resume.ts'
import {start} from './start.ts'
import {stop} from './stop.ts'
import {transfer} from './transfer.ts'
import type {Verb} from './verb.ts'

/** The injection of every action. The compiler reports a missing one. */
const VERBS: {readonly [D in Action['do']]: Verb<D>} = {
  kill,
  stop,
  start,
  restart,
  pause,
  resume,
  damage,
  ...network,
  ...inside,
  heal,
  repair,
  ...members,
  transfer,
  mark,
}

export function verbOf(action: Action): Verb<Action['do']> {
  // The verb under an action's name takes that action.
  return VERBS[action.do] as unknown as Verb<Action['do']>
}
