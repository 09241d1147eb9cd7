import {beforeEach, describe, expect, it} from 'vitest'
import {FirstLeaders} from '../../../../src/broker/server/metadata/first-leaders.ts'
import type {Topic} from '../../../../src/broker/server/metadata/image.ts'
import {FakeClock, settled} from '../../../helpers/fake-clock.ts'

describe('the first leaders of a topic', () => {
  const topic: Topic = {
    name: 'orders',
    id: 'a',
    configs: {},
    replicas: [
      [1, 2, 3],
      [2, 3, 1],
    ],
  }
  let clock: FakeClock
  let led: Set<number>
  let alive: Set<number>
  let leaders: FirstLeaders
  beforeEach(() => {
    clock = new FakeClock()
    led = new Set()
    alive = new Set([1, 2, 3])
    leaders = new FirstLeaders(
      clock,
      (_topic, partition) => led.has(partition),
      () => alive,
    )
  })

  /** Whether it has settled by now, whenever that is asked. */
  function begun(wait: Promise<void>): () => Promise<boolean> {
    let over = false
    void wait.then(() => {
      over = true
    })
    return async () => {
      await settled()
      return over
    }
  }

  it('are waited for until each partition has one', async () => {
    const over = begun(leaders.wait(topic, 30_000))
    led.add(0)
    leaders.leadersChanged()
    expect(await over()).toBe(false)
    led.add(1)
    leaders.leadersChanged()
    expect([await over(), clock.timers]).toEqual([true, 0])
  })

  it('are looked at once each, so that a thousand of them take a thousand looks', async () => {
    let looks = 0
    const many = {...topic, replicas: Array.from({length: 1_000}, () => [1, 2, 3])}
    const isLed = (_topic: Topic, partition: number): boolean => ++looks > 0 && led.has(partition)
    leaders = new FirstLeaders(clock, isLed, () => alive)
    const over = begun(leaders.wait(many, 30_000))
    for (let partition = 0; partition < 1_000; partition++) {
      led.add(partition)
      leaders.leadersChanged()
    }
    expect(await over()).toBe(true)
    expect(looks).toBeLessThan(2_100)
  })

  it('are waited for no longer than whoever asked wants, and not at all where nobody can be elected', async () => {
    const over = begun(leaders.wait(topic, 500))
    await clock.advance(499)
    expect(await over()).toBe(false)
    await clock.advance(1)
    expect(await over()).toBe(true)
    alive = new Set([1])
    expect(await begun(leaders.wait(topic, 30_000))()).toBe(true)
  })

  it('are waited for by readers only while the topic is new: one that never gets a leader delays them once', async () => {
    const first = begun(leaders.wait(topic))
    await clock.advance(1_000)
    const second = begun(leaders.wait(topic))
    expect([await first(), await second()]).toEqual([false, false])
    await clock.advance(1_000)
    expect([await first(), await second()]).toEqual([true, true])
    expect(await begun(leaders.wait(topic))()).toBe(true)
  })
})
