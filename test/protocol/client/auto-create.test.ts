import {expect, it} from 'vitest'
import {autoCreate} from '../../../src/protocol/client/auto-create.ts'

const TOPIC = {name: 'orders'}

/** Brokers that list the topic from `createdAtMs` on. Without a `setting`, they do not describe their configs. */
function brokers(setting: string | undefined, createdAtMs: number) {
  let nowMs = 0
  const ask = async () => {
    if (setting === 'no response') throw new Error(setting)
    return {results: [{configs: [{name: 'auto.create.topics.enable', value: setting}]}]}
  }
  return {
    clock: {monotonicMs: () => nowMs},
    brokers: new Map([[1, {}]]),
    versions: async () => ({has: () => setting !== undefined}),
    any: () => ({}),
    to: () => ({ask}),
    refresh: async () => (nowMs >= createdAtMs ? [TOPIC] : []),
    pause: async (ms: number) => {
      nowMs += ms
    },
  }
}

it.each([
  {setting: 'true', createdAtMs: 20_000, topic: TOPIC, tookMs: 20_000},
  {setting: 'true', createdAtMs: Infinity, topic: undefined, tookMs: 30_000},
  {setting: 'no response', createdAtMs: 20_000, topic: TOPIC, tookMs: 20_000},
  {setting: 'false', createdAtMs: Infinity, topic: undefined, tookMs: 5_000},
  {setting: undefined, createdAtMs: 1_000, topic: TOPIC, tookMs: 1_000},
  {setting: undefined, createdAtMs: Infinity, topic: undefined, tookMs: 5_000},
])('waits $tookMs ms with the setting $setting', async ({setting, createdAtMs, topic, tookMs}) => {
  const cluster = brokers(setting, createdAtMs)
  expect(await autoCreate(cluster as never, 'orders', 30_000)).toBe(topic)
  expect(cluster.clock.monotonicMs()).toBe(tookMs)
})
