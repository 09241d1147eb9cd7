// Names the file of an operation in a sentence, by the pattern of its site.
import {basename, dirname} from 'node:path'
import type {Step} from '../../../disk/power-loss/states/step.ts'
import {filePattern, siteOf} from '../../../disk/tracer/sites.ts'
import type {Culprit, Pattern} from '../diagnosis/patterns.ts'

/** `*.log`, or `a numbered file in wal` if the pattern would be only `*`. A rename counts for its new name. */
export function fileWords({operation}: Step, name: 'new name' | 'old name' = 'new name'): string {
  const isOld = name === 'old name' || operation.kind === 'symlink'
  const pattern = isOld ? filePattern((operation.generic ?? operation).path) : siteOf(operation).file
  if (operation.isDirectory && (pattern === 'data' || pattern === '.')) return 'the data directory'
  if (basename(pattern) !== '*') return pattern
  const noun = operation.isDirectory ? 'directory' : 'file'
  const isNumber = /^[\da-f_-]+$/i.test(basename((!isOld && operation.to) || operation.path))
  const place = dirname(pattern) === '.' ? '' : ` in ${dirname(pattern)}`
  return isNumber ? `a numbered ${noun}${place}` : `a ${noun} with a generated name${place}`
}

/** `rename of manifest` */
export function callWords(step: Step): string {
  return `${siteOf(step.operation).call} of ${fileWords(step)}`
}

/** The directory whose entry the step changes. */
export function directoryWords({operation}: Step): string {
  const {path, to} = operation.generic ?? operation
  const pattern = filePattern(dirname(to || path))
  if (pattern === 'data' || pattern === '.') return 'the data directory'
  return pattern === '*'
    ? `the directory ${basename(dirname(operation.to || operation.path))}`
    : `the directory ${pattern}`
}

const SUSPICIONS: Partial<Record<Pattern, string>> = {
  'rewritten-in-place': 'is truncated and rewritten in place',
  'truncated-before-unlink': 'is truncated before it is deleted',
  'renamed-before-fsync': 'is renamed before its contents are fsynced',
  'deleted-too-early': 'is deleted while an earlier rename is not yet durable',
  'acknowledged-before-write': 'is written after the acknowledgement',
  'not-synced': 'is fsynced after the acknowledgement, or never',
}

/** Says what the trace shows of an operation that is often a bug. */
export function describeSuspicion({pattern, step}: Culprit): string {
  return `${fileWords(step, pattern === 'renamed-before-fsync' ? 'old name' : 'new name')} ${SUSPICIONS[pattern]}`
}
