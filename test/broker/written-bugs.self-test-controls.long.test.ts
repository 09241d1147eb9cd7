// Bugs that suites once let pass. Each is written into a copy of the broker.
import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {RealTrials} from './mutants/real.ts'

const root = join(import.meta.dirname, '../..')

function changed(file: string, changes: Record<string, string>): {file: string; text: string} {
  let text = readFileSync(join(root, file), 'utf8')
  for (const [sound, wrong] of Object.entries(changes)) {
    expect(text, `${file} has changed: write the bug anew`).toContain(sound)
    text = text.replace(sound, wrong)
  }
  return {file, text}
}

describe('verify', () => {
  let trials: RealTrials
  beforeAll(() => {
    trials = new RealTrials(root)
  })
  afterAll(() => trials.close())

  it('fails a leader that keeps the new start of its log to itself', async () => {
    const bug = changed('src/broker/server/partition/partition.ts', {
      'return this.#applied.logStartOffset': 'return Math.max(this.#applied.logStartOffset, this.ownStart ?? 0)',
      'encodeLogStart(to)': 'encodeLogStart(0 * (this.ownStart = to))',
    })
    expect(await trials.of(bug, ['replication'])).toEqual({end: 'caught', by: 'real-time-order', suite: 'replication'})
  })

  it('fails a broker that acknowledges a new partition and does not create it', async () => {
    const bug = changed('src/broker/server/metadata/image.ts', {
      'const added = command.replicas.map(nodes => this.#staying(nodes))': 'const added = []',
    })
    expect(await trials.of(bug, ['replication'])).toEqual({
      end: 'caught',
      by: 'topics-as-requested',
      suite: 'replication',
    })
  })

  it('fails a broker that refuses a new member', async () => {
    const bug = changed('src/broker/server/metadata/image.ts', {
      'if (present !== undefined && present !== directoryId) return': 'if (present !== directoryId) return',
    })
    expect(await trials.of(bug, ['metadata'])).toEqual({end: 'caught', by: 'lab-assertion', suite: 'metadata'})
  })
})
