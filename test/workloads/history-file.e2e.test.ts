import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {readHistoryFile} from '../../src/lab/evidence/read-history.ts'
import {HistoryFile} from '../../src/workloads/history-file.ts'
import {tempDir} from '../helpers/temp-dir.ts'

let dir: string
beforeEach(() => {
  dir = tempDir()
})

describe('history.jsonl', () => {
  it('an operation is in the file before it is sent, and open until it ends', () => {
    let ms = 0
    const file = new HistoryFile(join(dir, 'history.jsonl'), () => ++ms)
    const read = () =>
      readFileSync(join(dir, 'history.jsonl'), 'utf8')
        .trim()
        .split('\n')
        .map(line => JSON.parse(line))
    const sent = file.invoke({
      process: 'p',
      do: 'send',
      topic: 't',
      partition: 0,
      value: 'a',
      acks: -1,
      idempotent: true,
    })
    expect(read()).toEqual([
      {op: 1, at: 1, process: 'p', do: 'send', topic: 't', partition: 0, value: 'a', acks: -1, idempotent: true},
    ])
    expect(sent.result).toBe('open')
    const other = file.invoke({process: 'q', do: 'send', topic: 't', partition: 0, value: 'b'})
    file.acknowledged(sent, 7)
    file.ended(other, 'info', 'REQUEST_TIMED_OUT')
    const seen = file.invoke({process: 'r', do: 'read', topic: 't', partition: 0, from: 0, final: true})
    file.read(seen, [{offset: 7, value: 'a'}], 8)
    expect(read().slice(2)).toEqual([
      {op: 1, at: 3, ok: {offset: 7}},
      {op: 2, at: 4, info: 'REQUEST_TIMED_OUT'},
      {op: 3, at: 5, process: 'r', do: 'read', topic: 't', partition: 0, from: 0, final: true},
      {op: 3, at: 6, ok: {highWatermark: 8, records: [[7, 'a']]}},
    ])
    expect(file.operations).toMatchObject([
      {number: 1, result: 'ok', offset: 7},
      {number: 2, result: 'info', error: 'REQUEST_TIMED_OUT'},
      {number: 3, result: 'ok', highWatermark: 8},
    ])
    file.close()
    file.close()
  })

  it('what was given up may have happened, and an answer that comes later changes nothing', () => {
    const file = new HistoryFile(join(dir, 'history.jsonl'), () => 1)
    const about = {process: 'p', topic: 't', partition: 0}
    const sent = file.invoke({...about, do: 'send', value: 'a'})
    const read = file.invoke({...about, do: 'read', from: 0})
    const asked = file.invoke({...about, do: 'committed', group: 'g'})
    file.giveUp()
    file.acknowledged(sent, 7)
    file.read(read, [{offset: 7, value: 'a'}], 8)
    file.acknowledged(asked, 3)
    file.close()
    expect(file.operations.map(o => [o.result, o.offset, o.records])).toEqual([
      ['info', undefined, undefined],
      ['info', undefined, undefined],
      ['ok', 3, undefined],
    ])
    expect(readHistoryFile(join(dir, 'history.jsonl')).map(o => o.result)).toEqual(['info', 'info', 'ok'])
  })

  it('never writes over an earlier history', () => {
    new HistoryFile(join(dir, 'history.jsonl'), () => 0).close()
    expect(() => new HistoryFile(join(dir, 'history.jsonl'), () => 0)).toThrow(/EEXIST/)
  })
})
