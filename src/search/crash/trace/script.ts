// The runs of a program that a search can trace.

/** A run that is traced separately, such as one workload. */
export interface TraceScript {
  name: string
  /** A pass does not need it. */
  isOptional?: boolean
  /** It repeats that script without replication, and is optional. */
  oneReplicaOf?: string
}

export function isOptional(script: TraceScript): boolean {
  return script.isOptional === true || script.oneReplicaOf !== undefined
}

export interface EventScript extends Pick<TraceScript, 'name' | 'isOptional'> {
  /** It follows the other events. */
  isSlow?: boolean
  /** Present if the script cannot run on this program. */
  whyUnreachable?: string
  /** The program has the event, and only its engine lacks what the script needs. */
  isUntested?: boolean
}
