export const METADATA_LOG = '__cluster_metadata-0'

const OFFSET = String.raw`\d{20}`
const NAMES = [
  ['segment', String.raw`${OFFSET}\.log`],
  ['offset index', String.raw`${OFFSET}\.index`],
  ['time index', String.raw`${OFFSET}\.timeindex`],
  ['index of aborted transactions', String.raw`${OFFSET}\.txnindex`],
  ['producer snapshot', String.raw`${OFFSET}\.snapshot`],
  ['snapshot', String.raw`(?:${OFFSET}-\d{10,}|bootstrap)\.checkpoint`],
  ['quorum-state', 'quorum-state'],
  ['meta.properties', String.raw`meta\.properties`],
  ['partition.metadata', String.raw`partition\.metadata`],
  ['leader-epoch-checkpoint', 'leader-epoch-checkpoint'],
  ['offset checkpoint', '(?:recovery-point|log-start|replication|cleaner)-offset-checkpoint'],
] as const
const PATTERNS = NAMES.map(([kind, pattern]) => ({kind, pattern: new RegExp(`^(.*?)${pattern}(.*)$`)}))

export type KafkaFileKind = (typeof NAMES)[number][0]

/**
 * `current`: Kafka loads the file. `temporary`: Kafka was writing, replacing or deleting it. `copy`: a Kafka file under
 * a name that Kafka does not use. `foreign`: anything else.
 */
export type FileRole = 'current' | 'temporary' | 'copy' | 'foreign'

export function parseFileName(name: string): {kind: KafkaFileKind | 'other'; role: FileRole} {
  for (const {kind, pattern} of PATTERNS) {
    const match = pattern.exec(name)
    if (!match) continue
    const [, prefix, suffix] = match
    if (prefix === '' && suffix === '') return {kind, role: 'current'}
    return {kind, role: prefix === '' && /^(\.(deleted|cleaned|swap|part|tmp))+$/.test(suffix) ? 'temporary' : 'copy'}
  }
  return {kind: 'other', role: 'foreign'}
}

/** The offset in the name of a segment, an index or a snapshot; 0 if there is none. */
export function offsetInName(path: string): number {
  return Number(/(\d{20})[^/]*$/.exec(path)?.[1] ?? 0)
}

export interface PartitionName {
  topic: string
  partition: number
  /** Set if Kafka has renamed the directory: it is deleted, the target of a move between disks, or unassigned. */
  state?: 'delete' | 'future' | 'stray'
}

/** Parses `orders-0` or `orders-0.ID-delete`. Kafka does not accept any other directory name. */
export function parsePartitionName(name: string): PartitionName | undefined {
  const match = /^(.+)-(\d+)(?:\.[^.\s]+-(delete|future|stray))?$/.exec(name)
  if (!match || Number(match[2]) >= 2 ** 31) return undefined
  return {topic: match[1], partition: Number(match[2]), state: match[3] as PartitionName['state']}
}

/** Is it a UUID as Kafka writes it: 16 bytes in base64url? */
export function isKafkaUuid(text: string): boolean {
  return /^[\w-]{22}(==)?$/.test(text)
}
