// Chooses the byte to damage without knowing the file format.

import type {NodeFiles} from '../api.ts'
import type {DamageableFile} from '../evidence/node-files-api.ts'

export interface Target {
  file: string
  at: number
}

type Files = Pick<NodeFiles, 'damageable' | 'indexOf'>

/**
 * The last byte of a record's value. If the broker encodes or compresses values, it is a byte at `position` (0 to 1) of
 * the largest file that is likely to hold the topic.
 */
export function recordTarget(
  files: Files,
  {position, topic, value}: {topic: string; value: string; position: number},
): Target | undefined {
  const all = files.damageable()
  for (const {file} of all) {
    const at = files.indexOf(file, value)
    if (at >= 0) return {file, at: at + Buffer.byteLength(value) - 1}
  }
  const [largest] = ofTopic(files, all, topic).sort((a, b) => b.bytes - a.bytes)
  return largest && byteOf(largest, position)
}

/** A byte at `position` (0 to 1) of the newest file that matches a pattern. Files of the topic are preferred. */
export function patternTarget(
  files: Files,
  {pattern, position, topic}: {topic: string; pattern: string; position: number},
): Target | undefined {
  const matching = files.damageable().filter(f => f.pattern === pattern)
  const [newest] = ofTopic(files, matching, topic).sort((a, b) => b.modifiedMs - a.modifiedMs)
  return newest && byteOf(newest, position)
}

/** The files with the topic's name in their path, or else in their content, or else all of them. */
function ofTopic(files: Files, all: DamageableFile[], topic: string): DamageableFile[] {
  const named = all.filter(f => f.file.includes(topic))
  if (named.length > 0) return named
  const mentioning = all.filter(f => files.indexOf(f.file, topic) >= 0)
  return mentioning.length > 0 ? mentioning : all
}

function byteOf({bytes, file}: DamageableFile, position: number): Target {
  return {file, at: Math.min(bytes - 1, Math.floor(bytes * position))}
}
