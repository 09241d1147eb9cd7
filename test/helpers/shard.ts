// With CHRONIK_TEST_SHARD=I/N, runs every Nth test of a file. Vitest's own --shard only splits between files.
import {beforeEach} from 'vitest'

const [index, count] = (process.env.CHRONIK_TEST_SHARD ?? '1/1').split('/').map(Number)
let seen = 0

beforeEach(({skip, task}) => {
  if (seen++ % count === index - 1) return
  Object.assign(task.meta, {otherShard: true})
  skip()
})
