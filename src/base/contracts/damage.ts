/** Ways to damage a file of a node that is down. */
export const DAMAGES = ['tear', 'flip', 'zero', 'drop-file'] as const
export type DamageKind = (typeof DAMAGES)[number]

/**
 * The bytes to damage. Without `path` it is the newest segment of `group`; without `byte` it depends on the kind of
 * damage.
 */
export interface DamageTarget {
  /** Default: the metadata group. */
  group?: string
  /** A file in the node's data directory: its path there, or the end of that path. */
  path?: string
  byte?: number
}

/** What was damaged, and where the old bytes are kept. */
export interface Damaged {
  how: DamageKind
  /** Absolute path. */
  file: string
  /** The first byte that changed; 0 for a file that was removed. */
  at: number
  bytes: number
  /** The record that holds the first byte; undefined if the file is not a log. */
  hit?: {at: number; kind: string; words: string}
  /** Absolute path of the backup copy. */
  kept: string
}
