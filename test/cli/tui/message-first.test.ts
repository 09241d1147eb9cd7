import {expect, it} from 'vitest'
import {messageFirst} from '../../../src/cli/dashboard/message-first.ts'

it('a line of JSON begins with its level and its message, and keeps its other fields', () => {
  const line = {level: 'warn', ts: '2026-03-14T12:41:07Z', caller: 'raft.go:1', msg: 'lost leader', term: 3}
  expect(messageFirst(JSON.stringify(line))).toBe('WARN lost leader caller="raft.go:1" term=3')
})

it.each(['plain text', '{"term":3}', '{"msg": "cut', 'null'])('%s stays as it is', line => {
  expect(messageFirst(line)).toBe(line)
})
