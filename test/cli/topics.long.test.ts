import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'

describe('topics, produce and consume from the command line', {timeout: 60_000}, () => {
  const home = new Home()

  beforeAll(async () => {
    await home.ok('cluster', 'up', '--new-ports')
  }, 60_000)

  afterAll(() => home.remove(), 60_000)

  it('a topic that is deleted is gone from the list, and its name can be used again', async () => {
    await home.ok('topic', 'create', 'short')
    await home.ok('topic', 'delete', 'short')
    expect((await home.ok('topic', 'ls')).stdout).not.toContain('short')
    await home.ok('topic', 'create', 'short', '--partitions', '2')
    expect((await home.ok('topic', 'describe', 'short', '--json')).stdout.trim().split('\n')).toHaveLength(2)
  })
})
