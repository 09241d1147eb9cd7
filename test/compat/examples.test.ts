import {join} from 'node:path'
import {expect, it} from 'vitest'
import {projectRoot} from '../helpers/chronik.ts'

const labOf = async (name: string): Promise<unknown> =>
  (await import(join(projectRoot, 'examples', `${name}.ts`))).default

it.each([
  ['deleted-user', 'kafka-deleted-user'],
  ['lost-truncation', 'kafka-lost-truncation'],
  ['recreated-topic', 'kafka-stale-retention'],
  ['refused-deletion', 'nats-refused-deletion'],
  ['returned-message', 'nats-returned-message'],
  ['stale-setting', 'kafka-stale-retention'],
  ['time-index', 'kafka-time-index'],
])('the released example %s is the lab of the finding %s', async (released, finding) => {
  expect(await labOf(released)).toBe(await labOf(`findings/${finding}`))
})
