// For the tests of readers: what a reader has found, and changes to the bytes of a file.
import {readFileSync, writeFileSync} from 'node:fs'
import type {DiskEntry, DiskProblem, DiskState} from '../../src/engines/api.ts'

export function problemsIn({snapshots = [], entries = [], files = []}: DiskState): DiskProblem[] {
  return [...snapshots, ...entries, ...files].filter(item => 'problem' in item)
}

export function entriesIn({entries = []}: DiskState): DiskEntry[] {
  return [...entries].flatMap(item => ('problem' in item || 'marker' in item ? [] : item))
}

export function edit(file: string, change: (bytes: Buffer) => unknown): void {
  const bytes = readFileSync(file)
  change(bytes)
  writeFileSync(file, bytes)
}

export function flip(file: string, at: number, mask = 1): void {
  edit(file, bytes => bytes.writeUInt8(bytes[at] ^ mask, at))
}

export function zero(file: string, from: number, to: number): void {
  edit(file, bytes => bytes.fill(0, from, to))
}
