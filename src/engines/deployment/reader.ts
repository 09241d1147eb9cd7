// What a reader finds in a file. Readers know a format; kafka.ts and nats.ts decide what is tested.
import type {Source} from './source.ts'

/** Values by the broker's own names. A variable without a value remains as `${NAME}`. */
export type Settings = Record<string, string>

export interface Reader {
  engine: 'kafka' | 'nats'
  /** Completes "Read FILE as …". */
  format: string
  /** It applies `Source.overrides`. */
  mergesFiles?: boolean
  /** Decided by the content, because the file may be a pipe. */
  recognises(source: Source): boolean
  /** Why a file of this format has nothing for that engine, if naming the format's engine would not help. */
  whyNotFor?(engine: string, source: Source): string | undefined
  /** Throws a `FileProblem` if the settings cannot be determined. */
  read(source: Source): Deployment
}

export interface Deployment {
  groups: NodeGroup[]
  /** Their settings have the names of the broker's defaults, such as `default.replication.factor`. */
  topics?: Array<{name: string; settings: Settings}>
  /** `3.9.1`, or `3.9` if the patch release is unknown. */
  release?: string
  /** Why the file's release cannot be used, unless the flags name one. */
  releaseProblem?: string
  /** The values are those of a running cluster, so they include what its controllers have stored. */
  isRunning?: boolean
  /** The files that were merged, each overriding those before it. */
  merged?: readonly Source[]
  syntax: Syntax
  warnings?: string[]
}

/** Nodes with equal settings: a service, a node pool, or the one node that the file is for. */
export interface NodeGroup {
  name: string
  /** Absent if the file does not list all nodes. */
  count?: number
  /** Includes the defaults of the image or chart, and Kafka's `process.roles`. */
  settings: Settings
}

/** How a user changes a setting. */
export interface Syntax {
  /** Completes "Make these changes …". */
  place: string
  spell(name: string, value: string): string
}

/** `nodes` counts the brokers, and `controllers` the separate controllers. */
export interface Layout {
  nodes?: number
  controllers?: number
}

/** What the user's flags say. */
export interface Overrides extends Layout {
  set: Readonly<Settings>
  release?: string
}

/** The cluster that represents a deployment in a test. */
export interface TestPlan {
  /** Without those that `--set` overrides. */
  settings: Settings
  /** Those that decide durability, as NAME=VALUE. */
  decisive: string[]
  layout: Layout
  /** The names of the settings that are not applied. */
  omitted: string[]
  notes: string[]
  warnings: string[]
}
