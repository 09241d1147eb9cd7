import {describe, expect, it, vi} from 'vitest'
import type {ClusterSnapshot} from '../../src/base/contracts/supervisor-protocol.ts'
import type {ClusterPlace} from '../../src/cluster/supervisor/registry.ts'
import {awaitRelease} from '../../src/run/cluster-release.ts'

const held: Array<string | undefined> = []
vi.mock('../../src/cluster/supervisor/registry.ts', () => ({
  connect: async () => ({
    snapshot: async () =>
      ({cluster: 'mine', nodes: [{id: 1, state: 'up'}], heldBy: held.length > 1 ? held.shift() : held[0]}) as unknown as
        | ClusterSnapshot
        | undefined,
    close: () => undefined,
  }),
}))

const ended = (...by: Array<string | undefined>) => {
  held.splice(0, held.length, ...by)
  return awaitRelease({name: 'mine'} as ClusterPlace, {name: 'test', pid: 1}, 300)
}

describe('a cluster whose verification ended without giving it back', () => {
  it('is whole once its supervisor holds it for nobody any more', async () => {
    const {whole, words} = await ended('verify', 'verify', undefined)
    expect(whole).toBe(true)
    expect(words).toMatchInlineSnapshot(
      `"mine was restored by its supervisor: all nodes are up and no fault is active"`,
    )
  })

  it('is not, as long as that is not over, however well it looks', async () => {
    const {whole, words} = await ended('verify')
    expect(whole).toBe(false)
    expect(words).toMatchInlineSnapshot(`"mine is still locked by verify."`)
  })
})
