// Compares the files of a crash state with the same files before the update that the crash has interrupted.

import type {FileAtCrash, FileVersion} from '../../../base/contracts/crash-search.ts'
import {knownSecrets} from '../../../base/redaction/known-secrets.ts'
import {redactText} from '../../../base/secrets.ts'
import {PAGE_BYTES, SparseFile} from '../../../disk/power-loss/states/sparse-file.ts'
import {isWrite} from '../../../disk/power-loss/states/step.ts'
import {shownPath} from '../../../disk/tracer/sites.ts'
import {asKill} from '../trace/state-losses.ts'
import {type CrashState, imageOf, killAt} from '../trace/timeline.ts'
import type {Finding} from './finding.ts'

const FILES_MAX = 6
const EXCERPT = {before: 24, bytes: 56}
/** An excerpt may hold only a part of a secret, so this many bytes on each side of the excerpt are searched too. */
const SECRET_BYTES = 256

type Files = Map<string, SparseFile>

/** The file of the operation that has caused the failure comes first. */
export function changedFiles({state, culprit}: Pick<Finding, 'state' | 'culprit'>): FileAtCrash[] {
  const step = culprit?.step ?? state.step
  const before = filesOf(beforeUpdate(state, step?.operation.endedMs ?? state.atMs))
  const after = filesOf(state)
  const written = state.losses.has(state.node) ? filesOf(asKill(state)) : undefined
  const guiltyPaths = [step?.operation.to, step?.operation.path]
  const paths = [...new Set([...before.keys(), ...(written?.keys() ?? []), ...after.keys()])]
    .filter(path => [before, written].some(files => files && !isSame(files.get(path), after.get(path))))
    .sort((a, b) => Number(guiltyPaths.includes(b)) - Number(guiltyPaths.includes(a)))
  return paths.slice(0, FILES_MAX).map(path => {
    const differs = differenceOf((written ?? before).get(path), after.get(path))
    // After a kill, the end of the last write is where new bytes meet old ones.
    const isLastWrite = !written && step && isWrite(step) && step.operation.path === path
    const at = isLastWrite ? step.operation.at + step.operation.length : (differs?.from ?? 0)
    const excerptAt = Math.max(0, at - EXCERPT.before)
    const versionIn = (files?: Files): FileVersion | undefined => {
      const file = files?.get(path)
      return file && {bytes: file.size, excerpt: excerptOf(file, excerptAt)}
    }
    const versions = {before: versionIn(before), written: versionIn(written), after: versionIn(after)}
    return {path: shownPath(path), excerptAt, ...versions, differs}
  })
}

function beforeUpdate({timeline, node}: CrashState, guiltyMs: number): CrashState {
  const acknowledgedMs = timeline.acknowledgements().findLast(({atMs}) => atMs < guiltyMs)?.atMs ?? -Infinity
  const requestMs = timeline.requestsBy?.(guiltyMs).at(-1)?.beganMs ?? -Infinity
  return killAt(timeline, node, Math.max(acknowledgedMs, requestMs, Math.min(guiltyMs, timeline.phases[0].fromMs)))
}

function filesOf(state: CrashState): Files {
  const entries = [...imageOf(state, state.node).walk()]
  return new Map(entries.flatMap(({path, content}) => (content instanceof SparseFile ? [[path, content]] : [])))
}

function isSame(one: SparseFile | undefined, other: SparseFile | undefined): boolean {
  return one && other ? one.equals(other) : one === other
}

/** Returns the range in which two files differ. Bytes beyond the end of the shorter file are not compared. */
function differenceOf(one: SparseFile | undefined, other: SparseFile | undefined): FileAtCrash['differs'] {
  if (!one || !other) return undefined
  const offsets = [...new Set([...one.storedPages(), ...other.storedPages()])].flatMap(page => {
    const theirs = other.page(page)
    const ours = one.page(page).subarray(0, theirs.length)
    if (ours.equals(theirs.subarray(0, ours.length))) return []
    const differs = (byte: number, at: number): boolean => byte !== theirs[at]
    return [ours.findIndex(differs), ours.findLastIndex(differs)].map(at => page * PAGE_BYTES + at)
  })
  offsets.sort((a, b) => a - b)
  return offsets.length > 0 ? {from: offsets[0], to: offsets[offsets.length - 1]} : undefined
}

function excerptOf(file: SparseFile, at: number): string {
  const around = textOf(file, Math.max(0, at - SECRET_BYTES), at + EXCERPT.bytes + SECRET_BYTES)
  if (redactText(knownSecrets.redactOutput(around)).shown !== around) return ''
  return textOf(file, at, at + EXCERPT.bytes)
    .replace(/[^\0 -~]/g, '¤')
    .replaceAll('\0', '·')
}

function textOf(file: SparseFile, from: number, to: number): string {
  const first = Math.floor(from / PAGE_BYTES)
  const pages = Array.from({length: Math.ceil(to / PAGE_BYTES) - first}, (_, nth) => file.page(first + nth))
  return Buffer.concat(pages).toString('latin1', from - first * PAGE_BYTES, to - first * PAGE_BYTES)
}
