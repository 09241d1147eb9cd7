import {describe, expect, it} from 'vitest'
import {withCommand, wrapText} from '../../src/base/wrap.ts'
import {folded} from '../../src/cli/render/fold.ts'
import {table} from '../../src/cli/render/table.ts'
import {painted} from '../../src/cli/terminal.ts'
import {reportLines} from '../../src/report/tty.ts'
import {sample} from '../report/sample-report.ts'

const LEFT = new Set<number>()

describe('text', () => {
  it('wraps between words, keeps the indentation and leaves long words whole', () => {
    expect(wrapText('  one two three /a/very/long/path\n\nfour', 10)).toBe(
      '  one two\n  three\n  /a/very/long/path\n\nfour',
    )
  })

  it('moves a command that does not fit to its own line, except in a pipe', () => {
    const at = (width?: number) => withCommand('Down. Try:', 'chronik cluster up', width)
    expect(at(12)).toBe('Down. Try:\n  chronik cluster up')
    for (const width of [29, undefined]) expect(at(width)).toBe('Down. Try: chronik cluster up')
  })
})

describe('a row of a dump', () => {
  it('continues under its description, and is one line in a pipe', () => {
    const row = '12  ok  create topic orders with three partitions'
    expect(folded(row, 8, 32)).toEqual(['12  ok  create topic orders with', '        three partitions'])
    expect(folded(row, 8, undefined)).toEqual([row])
  })

  it('breaks data without spaces after a comma, or else at the edge', () => {
    expect(folded(`{"a":1,"b":"${'x'.repeat(30)}"}`, 0, 24)).toEqual([
      '{"a":1,',
      `"b":"${'x'.repeat(19)}`,
      `${'x'.repeat(11)}"}`,
    ])
  })
})

describe('table', () => {
  const rows = [
    ['ID', 'TEXT', 'N'],
    ['a', 'every acknowledged record is read back', '12'],
  ]

  it('has one line per row in a pipe', () => {
    expect(table(rows, LEFT, Infinity).split('\n')).toHaveLength(2)
  })

  it('wraps the widest column, but not a note', () => {
    const note = 'Try: chronik verify recovery --seed 7f3a91'
    expect(table([...rows, note], new Set([2]), 30).split('\n')).toEqual([
      'ID  TEXT                     N',
      'a   every acknowledged      12',
      '    record is read back',
      `  ${note}`,
    ])
  })

  it('continues below with the columns that do not fit', () => {
    const nodes = [
      ['NODE', 'KAFKA', 'RAFT'],
      ['n1', 'host:9092', 'host:9192'],
    ]
    expect(table(nodes, LEFT, 20)).toBe('NODE  KAFKA\nn1    host:9092\n\nNODE  RAFT\nn1    host:9192')
  })

  it('does not count colour codes', () => {
    const up = painted('up', 'good', true)
    expect(
      table(
        [
          [up, 'a'],
          ['down', 'b'],
        ],
        LEFT,
        7,
      ),
    ).toBe(`${up}    a\ndown  b`)
  })
})

it.each(['pass', 'fail'] as const)('a %s report fits 60 columns, apart from commands, and loses no word', result => {
  const look = {paint: (text: string) => text, runPath: 'runs/latest', spell: (command: string) => `npx ${command}`}
  const lines = reportLines(sample(result), {...look, columns: 60})
  const isTable = (line: string) => /^n\d /.test(line)
  expect(lines.filter(line => line.length > 60 && !isTable(line) && !/^ +(see +)?npx chronik /.test(line))).toEqual([])
  expect(lines.join(' ').split(/ +/).sort()).toEqual(reportLines(sample(result), look).join(' ').split(/ +/).sort())
})
