import {appendFileSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {containersIn, type Line, logLines} from '../../src/engines/log-lines.ts'
import {LogTail} from '../../src/engines/log-tail.ts'
import {readRecovery} from '../../src/engines/recorded.ts'
import {projectRoot} from '../helpers/chronik.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {SAVED_AS} from './saved-logs.ts'

const log = readFileSync(join(projectRoot, 'test/fixtures/chronik-server/after/node2/recovery.log'), 'utf8')
const plain = readRecovery(Buffer.from(log), 'n2.log')

/** What was told, without the places, which are those of the file as it was saved. */
function facts(told: ReturnType<typeof readRecovery>): unknown {
  return JSON.parse(JSON.stringify(told), (key, value) => (['at', 'bytes'].includes(key) ? undefined : value))
}

describe('log lines', () => {
  it.each(Object.entries(SAVED_AS))('a log saved by %s tells the same as the program printed', (_, save) => {
    const saved = save(log)
    expect(facts(readRecovery(saved, 'n2.log'))).toEqual(facts(plain))
    const {hardState} = readRecovery(saved, 'n2.log') ?? {}
    const there = saved.subarray(hardState?.at, (hardState?.at ?? 0) + (hardState?.bytes ?? 0)).toString('latin1')
    expect(there.replaceAll('\0', '')).toContain('Recovered HardState: term=1, vote=1, commit=0')
  })

  it.each([
    ['2026-11-26T09:35:49.334Z INFO up', '2026-11-26T09:35:49.334Z', 'INFO up'],
    ['[2026-11-26 09:35:49,334] INFO up', '2026-11-26T09:35:49.334Z', 'INFO up'],
    ['2026-11-26T09:35:49.5+02:00 up', '2026-11-26T07:35:49.500Z', 'up'],
    ['2026-11-26T09:35:49.334123456Z stdout F [2026-11-26 10:00:00,001] up', '2026-11-26T09:35:49.334Z', 'up'],
    ['the year 2026-11-26T09:35:49Z', undefined, 'the year 2026-11-26T09:35:49Z'],
    ['a | b', undefined, 'a | b'],
    ['{"no": "message"}', undefined, '{"no": "message"}'],
    ['{half of a line', undefined, '{half of a line'],
  ])('%j', (line, time, text) => {
    const [said] = [...logLines(Buffer.from(line))]
    expect([said.text, said.wallMs]).toEqual([text, time === undefined ? undefined : Date.parse(time)])
  })

  it('names the containers whose lines are mixed in one file', () => {
    expect(containersIn(Buffer.from('node1-1  | 2026-11-26 up\nnode2-1  | [x] up\nother | not a time\n'))).toEqual([
      'node1-1',
      'node2-1',
    ])
  })

  it('a log that grows is followed line by line', () => {
    const dir = tempDir()
    const path = join(dir, 'n.log')
    const saved = Buffer.from(log)
    writeFileSync(path, saved.subarray(0, 401))
    const seen: Line[] = []
    const tail = new LogTail(path, 0, line => seen.push(line))
    tail.readNew()
    expect(seen.length).toBeGreaterThan(0)
    appendFileSync(path, saved.subarray(401))
    tail.readNew()
    expect(seen).toEqual([...logLines(saved)])
  })
})
