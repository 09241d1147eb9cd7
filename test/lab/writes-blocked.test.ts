import {expect, it} from 'vitest'
import type {Operation} from '../../src/checks/evidence.ts'
import {writesBlockedMs} from '../../src/lab/writes-blocked.ts'

const kill = {what: 'kill', nodes: [1], atMs: 100, landed: true, landedAtMs: 110}
const write = (partition: number, invokedAtMs: number, endedAtMs: number): Operation =>
  ({do: 'send', result: 'ok', topic: 't', partition, invokedAtMs, endedAtMs}) as Operation
const blocked = (...history: Operation[]) =>
  writesBlockedMs({history, faults: [kill]}, {topic: 't', partitions: 2}, 100)

it.each([
  ['before the kill was requested', 90],
  ['before it took effect', 105],
])('a write that was sent %s does not end the outage', (_, sentMs) => {
  const early = [write(0, sentMs, 120), write(1, 200, 300)]
  expect(blocked(...early)).toBeUndefined()
  expect(blocked(...early, write(0, 1_300, 1_335))).toBe(1_235)
})
