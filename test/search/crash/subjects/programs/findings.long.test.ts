import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import type {Judgement} from '../../../../../src/checks/verdict.ts'
import {summaryOf} from '../../../../../src/search/crash/subjects/directory/program.ts'
import {tempDir} from '../../../../helpers/temp-dir.ts'
import {canTrace, searched} from './search.ts'

const failuresIn = (verdicts: Judgement[]) => verdicts.filter(one => one.result === 'fail')
const lineOf = ({lines}: Judgement, label: string) => lines.find(line => line.label === label)?.text

it('names the jars of a class path, for their versions', () => {
  const dir = tempDir()
  writeFileSync(join(dir, 'store-1.2.jar'), '')
  expect(summaryOf({adapter: `java -cp '${dir}:${dir}/*' Adapter`})[0]).toContain('store-1.2.jar')
})

describe.runIf(canTrace)('a finding in a command', () => {
  it.each([
    ['[ -s f ] || { echo "the store has no header" >&2; exit 128; }', 'the store has no header'],
    ['[ -s f ]', ' f '],
  ])('says what is broken if the check is %s', async (check, words) => {
    const [finding] = failuresIn((await searched({setup: 'echo a > f', run: 'echo b > f', check})).verdicts)
    expect(` ${finding.seen} `).toContain(words)
    const shown = finding.lines.flatMap(({label, text}) => (label === 'see' ? [] : [label, text])).join(' ')
    expect(shown).not.toMatch(/\b(lab|sites?|screened|state)\b/)
  })

  it('is reported beside a bug whose harm lasts, if its message differs', async () => {
    const {causes} = await searched(
      {
        setup: 'echo a > g',
        run: 'set -e; trap "rm -f f" EXIT; : > f; for n in 1 2 3 4 5 6 7 8 9; do : > x; : > y; rm x y; done; echo b > g',
        check: '[ -s g ] || { echo "the index is empty"; exit 1; }; [ ! -e f ] || { echo "it is locked"; exit 1; }',
      },
      {failFast: false},
    )
    expect(causes).toEqual(expect.arrayContaining(['rewritten-in-place g', expect.stringMatching(/ f$/)]))
  })

  it.each([
    ['a header', 'echo HEAD > f; sync f .; echo made', 'created-in-place'],
    ['a record', 'for n in 1 2; do echo HEAD >> f; sync f .; echo made; done', 'incomplete-write'],
  ] as const)('has the cause for %s', async (_, run, cause) => {
    const {causes} = await searched({run: `set -e; ${run}`, check: '[ ! -s f ] || ! grep -aqvx HEAD f'})
    expect(causes).toEqual([`${cause} f`])
  })

  it('shows a torn first record at a later record, when data is at stake', async () => {
    const run = 'set -e; for n in 1 2 3; do echo HEAD >> f; sync f .; echo made; done'
    const {findings} = await searched({run, check: '[ ! -s f ] || ! grep -aqvx HEAD f'})
    expect(findings.map(one => [one.cause, one.isBeforeFirstAcknowledgement])).toEqual([
      ['incomplete-write', undefined],
    ])
  })

  it('names the line, is one for all files of that line, and has a report without local paths', async () => {
    const dir = tempDir()
    const source = [
      "import {readFileSync, writeFileSync} from 'node:fs'",
      "const save = name => writeFileSync(name, '{}')",
      'const load = name => JSON.parse(readFileSync(name))',
      "for (const name of ['users', 'orders']) (process.argv[2] === 'save' ? save : load)(name)",
    ]
    writeFileSync(join(dir, 'store.mjs'), source.join('\n'))
    const node = `${process.execPath} ${join(dir, 'store.mjs')}`
    const command = {setup: `${node} save`, run: `${node} save`, check: `${node} load`}
    const {findings, verdicts, runDir} = await searched(command, {failFast: false, jobs: 2})
    expect(findings.map(({cause, code}) => [cause, code?.[0].frames[0].line])).toEqual([['rewritten-in-place', 2]])
    expect(`${findings[0].file} ${lineOf(failuresIn(verdicts)[0], 'also')}`).toMatch(/users.*orders|orders.*users/)
    const report = readFileSync(join(runDir, findings[0].dir!, 'report.md'), 'utf8')
    expect(report).toMatch(/SyntaxError.*at load \(store\.mjs:3.*store\.mjs:2/s)
    expect([dir, runDir].filter(path => report.includes(path))).toEqual([])
  })
})
