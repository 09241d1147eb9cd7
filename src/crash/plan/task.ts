import type {FileSystemModel} from '../../contracts/power-loss.ts'
import type {Cell} from '../check/coverage.ts'
import type {Culprit} from '../diagnosis/causes.ts'
import type {Variant} from '../model/power-loss.ts'
import type {Durability} from '../subject.ts'
import type {CrashState, Injection, Timeline} from '../trace/timeline.ts'

export interface PlanOptions extends Durability {
  fileSystem: FileSystemModel
}

/** A kill, and how it becomes a power loss. The survivors are chosen when it is run, around the bugs known by then. */
export interface Crash {
  kill: CrashState
  variant?: Variant
  /** All nodes lose power, and not only the one whose site is tested. */
  onAllNodes?: boolean
  /** If the power loss can remove nothing, it leaves the state of the kill, which is then checked in its place. */
  orKill?: boolean
  /** How many writes follow the recovery, if more than usual. */
  writes?: number
}

export interface Task {
  /** The same for equal tasks of different runs. */
  key: string
  action: Crash | Injection
  suspicion?: Culprit
}

/** One kind of crash at one site of a timeline, in one context after another. A task is made when it is due. */
export interface Series extends Cell {
  kind: string
  timeline: Timeline
  /** Lower ranks run first. */
  rank: number
  /** Its first task is the one that gives the site this fault. */
  covers?: boolean
  /** Its states need a weaker file system than that of the run, so they can give only a warning. */
  isWarning?: boolean
  tasks: Iterator<Task>
}
