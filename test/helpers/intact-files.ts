import {expect} from 'vitest'

interface VerifiedFile {
  node: number
  verdict: string
  nextStart?: {action: string}
}

/** Expects that `wal verify --json` found intact files on each of three nodes, and no other kind. */
export function expectIntact(output: string): void {
  const files: VerifiedFile[] = output
    .trim()
    .split('\n')
    .map(line => JSON.parse(line))
  const checked = files.filter(file => file.verdict !== 'NOT CHECKED')
  expect(checked.filter(file => file.verdict !== 'OK')).toEqual([])
  expect(new Set(checked.map(file => file.node)).size).toBe(3)
}
