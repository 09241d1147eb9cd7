import {expect} from 'vitest'

interface VerifiedFile {
  node: number
  verdict: string
}

/** Expects that `wal verify` found intact files on each of three nodes, and no damaged file. */
export function expectIntact(files: readonly VerifiedFile[]): void {
  const checked = files.filter(file => file.verdict !== 'NOT CHECKED')
  expect(checked.filter(file => file.verdict !== 'OK')).toEqual([])
  expect(new Set(checked.map(file => file.node)).size).toBe(3)
}
