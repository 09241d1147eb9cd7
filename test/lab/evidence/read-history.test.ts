import {appendFileSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {HistoryDamaged, readHistoryFile} from '../../../src/lab/evidence/read-history.ts'
import {HistoryFile} from '../../../src/workloads/history-file.ts'
import {refusalOf} from '../../helpers/refusal.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

let dir: string
let file: string
beforeEach(() => {
  dir = tempDir()
  file = join(dir, 'history.jsonl')
})

function write(): HistoryFile {
  let ms = 0
  const history = new HistoryFile(file, () => ++ms)
  const send = (value: string) =>
    history.invoke({process: 'p.1', do: 'send', topic: 't', partition: 0, value, acks: -1, idempotent: true})
  history.acknowledged(send('a'), 0)
  history.ended(send('ü\u2028b'), 'info', 'REQUEST_TIMED_OUT')
  history.ended(send('c'), 'fail', 'NOT_LEADER_OR_FOLLOWER')
  const read = history.invoke({process: 'final-0', do: 'read', topic: 't', partition: 0, from: 0, final: true})
  history.read(read, [{offset: 0, value: 'a'}], 1)
  send('never answered')
  const about = {process: 'm.1', topic: 'u', partition: 0, transaction: 'x'}
  const inTransaction = history.invoke({...about, do: 'send', value: 'x/0', acks: -1, idempotent: true})
  history.commitAsked(inTransaction)
  history.acknowledged(inTransaction, 0)
  const committed = history.invoke({process: 'committed-0', do: 'read', topic: 'u', partition: 0, from: 0})
  history.read(committed, [{offset: 0, value: 'x/0'}], 2, {next: 2, lastStable: 2})
  const keyed = {process: 'table', topic: 'v', partition: 0, table: true} as const
  history.acknowledged(history.invoke({...keyed, do: 'send', key: 'k', value: 'v'}), 0)
  history.read(history.invoke({...keyed, do: 'read', from: 0}), [{offset: 0, value: 'v', key: 'k'}], 1, {next: 1})
  history.close()
  return history
}

describe('a stored history', () => {
  it('is read back as it was, whatever was still open', () => {
    const {operations} = write()
    expect(readHistoryFile(file)).toEqual(operations)
  })

  it('cut anywhere, everything before the cut is there and nothing else', () => {
    const {operations} = write()
    const bytes = readFileSync(file)
    for (let length = 0; length < bytes.length; length += 7) {
      writeFileSync(file, bytes.subarray(0, length))
      const read = readHistoryFile(file)
      for (const [n, o] of read.entries()) {
        const whole = operations[n]
        expect(o.value).toBe(whole.value)
        expect([whole.result, 'open']).toContain(o.result)
      }
    }
  })

  it.each([
    'not json',
    '{"op":9,"at":1,"process":"p","do":"send","topic":"t","partition":0}',
    '{"op":1,"at":1,"ok":{}}',
    '{"op":77,"at":1,"ok":{}}',
  ])('a line that is none of ours is named: %s', line => {
    write()
    appendFileSync(file, `${line}\n`)
    expect(() => readHistoryFile(file)).toThrow(HistoryDamaged)
    expect(refusalOf(() => readHistoryFile(file), dir).message).toMatchSnapshot()
  })
})
