import {closeSync, openSync, readSync} from 'node:fs'
import {basename} from 'node:path'
import {executable, isProgram} from '../../base/io/node/on-path.ts'

/** What decides how the writes of a program can be tracked. */
export interface Program {
  path: string
  /** `other` includes scripts, and commands that cannot be found. */
  kind: 'Java' | 'Go' | 'static' | 'other'
  /** As in `process.arch`. */
  arch: string
}

const JAVA = /^(java|kafka-(server-start|run-class)(\.sh)?)$/
const MACHINES: Record<number, string> = {62: 'x64', 183: 'arm64'}
/** 64 bits, little-endian. */
const ELF = '\x7fELF\x02\x01'
/** The type and owner of the note that holds Go's build ID. */
const GO_NOTE = '\x04\0\0\0Go\0\0'
const PT_INTERP = 3

export function programAt(command: string): Program {
  const path = executable(command)
  const head = headOf(path)
  const named = JAVA.test(basename(path)) ? 'Java' : 'other'
  if (head.toString('latin1', 0, ELF.length) !== ELF) return {path, kind: named, arch: process.arch}
  const machine = head.readUInt16LE(18)
  const arch = MACHINES[machine] ?? `processor ${machine}`
  if (head.includes(GO_NOTE)) return {path, kind: 'Go', arch}
  return {path, kind: segmentTypes(head).includes(PT_INTERP) ? named : 'static', arch}
}

function headOf(path: string): Buffer {
  const head = Buffer.alloc(4_096)
  let fd: number | undefined
  try {
    if (isProgram(path)) fd = openSync(path, 'r')
    if (fd !== undefined) readSync(fd, head, 0, head.length, 0)
  } catch {
    // Starting it will report the problem, if there is one.
  }
  if (fd !== undefined) closeSync(fd)
  return head
}

function segmentTypes(head: Buffer): number[] {
  const table = Number(head.readBigUInt64LE(32))
  const size = head.readUInt16LE(54)
  const count = head.readUInt16LE(56)
  return Array.from({length: count}, (_, i) => table + i * size)
    .filter(at => at + 4 <= head.length)
    .map(at => head.readUInt32LE(at))
}
