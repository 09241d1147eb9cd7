import {readdirSync, readFileSync} from 'node:fs'
import {describe, expect, it} from 'vitest'
import {CONTROLS} from '../../src/broker/plants/controls.ts'
import {PLANTS} from '../../src/broker/plants/index.ts'
import {DISK_CHECKS, HISTORY_CHECKS, TRANSACTION_CHECKS} from '../../src/checks/check-groups.ts'
import {CHECKS, findCheck} from '../../src/checks/definitions/index.ts'
import {interruptedText, selfTestText} from '../../src/cli/render/self-test.ts'
import {type SelfTest, selfTestFailed} from '../../src/run/self-test.ts'
import {CONTROL, placesOf, SELF_TEST_CASES} from '../../src/run/self-test-plan.ts'

/** The checks that a lab makes, or one step of it. */
function made(lab: string, step: string | undefined): string[] {
  const source = readFileSync(`labs/${lab}.ts`, 'utf8')
  const parts =
    step === undefined
      ? [source]
      : source.split(/await step\((?:\s*\{\s*id: )?/).filter(part => part.startsWith(`'${step}'`))
  expect(parts, `${lab}: ${step}`).toHaveLength(1)
  // A step may be a function of its own.
  const name = /^[^\n]*\(\) => (\w+)\(run\)/.exec(parts[0])?.[1]
  if (name) parts[0] = source.split(`function ${name}(`)[1].split('\n}\n')[0]
  for (const [, constant, names] of source.matchAll(/^const (\w+): CheckName\[\] = (.*)/gm))
    parts[0] = parts[0].replaceAll(`...${constant}`, names)
  const groups = Object.entries({DISK_CHECKS, HISTORY_CHECKS, TRANSACTION_CHECKS}).flatMap(
    ([name, ids]): readonly string[] => (parts[0].includes(`...${name}`) ? ids : []),
  )
  const written = [...parts[0].matchAll(/'([a-z-]+)'/g)].map(match => match[1])
  const ofClients = parts[0].includes('checkClients(') ? HISTORY_CHECKS : []
  return [...written, ...groups, ...ofClients].flatMap(name => findCheck(name)?.name ?? [])
}

describe('verify self-test', () => {
  it('each row names a bug, a lab, a step in which the check is made, and the check named for the bug is among its own', () => {
    for (const {plant, lab, step, checks} of SELF_TEST_CASES) {
      const known = PLANTS.find(p => p.id === plant)
      expect(known, plant).toBeDefined()
      expect(checks.includes(known?.caughtBy ?? ''), `${plant}: ${known?.caughtBy}`).toBe(true)
      expect(
        checks.every(id => CHECKS.has(id)),
        plant,
      ).toBe(true)
      expect(
        made(lab, step).filter(id => checks.includes(id)),
        `${plant}: ${lab} ${step ?? ''}`,
      ).not.toEqual([])
    }
    expect(new Set(SELF_TEST_CASES.map(r => r.plant)).size).toBe(SELF_TEST_CASES.length)
    expect(made(CONTROL.lab, CONTROL.step)).toContain('acknowledged-on-quorum')
  })

  it('every scenario of labs/scenarios has a row', () => {
    const scenarios = readdirSync('labs/scenarios').map(file => `scenarios/${file.replace(/\.ts$/, '')}`)
    expect(scenarios.filter(lab => !SELF_TEST_CASES.some(row => row.lab === lab))).toEqual([])
  })

  it('where several bugs are sought the broker without one is looked at once', () => {
    expect(placesOf(SELF_TEST_CASES).length).toBeLessThan(SELF_TEST_CASES.length)
    expect(placesOf([...SELF_TEST_CASES, ...SELF_TEST_CASES])).toEqual(placesOf(SELF_TEST_CASES))
  })

  it('there are 20 harmless changes, none of which is called as a bug is', () => {
    expect(CONTROLS.length).toBeGreaterThanOrEqual(20)
    for (const {name} of CONTROLS)
      expect(
        PLANTS.some(p => p.name === name || p.id === name),
        name,
      ).toBe(false)
  })

  const sound: SelfTest = {
    plants: [
      {
        ...SELF_TEST_CASES[0],
        name: 'ignore-hardstate',
        caught: true,
        runs: 1,
        by: ['hard-state-recovered'],
        also: ['leader-elected'],
      },
    ],
    controls: [{...CONTROL, name: 'synced-twice', change: 'every file is synced twice', result: 'pass'}],
    vacuous: [],
    notSought: ['R05 commit-old-term-by-counting'],
  }

  it.each<[string, Partial<SelfTest>, RegExp]>([
    ['a bug that escaped', {plants: [{...sound.plants[0], caught: false}]}, /R01 .*ESCAPED/],
    [
      'a control that is accused',
      {controls: [{...sound.controls[0], result: 'fail', accused: {check: 'records-valid', seen: 'x\u001b[2J'}}]},
      /synced-twice .* recovery: records-valid x/,
    ],
    [
      'a control that could not be seen',
      {controls: [{...sound.controls[0], result: 'unknown'}]},
      /synced-twice .*UNKNOWN/,
    ],
    ['a vacuous check', {vacuous: ['records-valid']}, /VACUOUS {2}records-valid/],
  ])('%s fails, and is told', (_, change, told) => {
    expect(selfTestFailed(sound)).toBe(false)
    expect(selfTestText(sound, false)).toMatch(/^PASS {2}1 of 1 /m)
    const bad = {...sound, ...change}
    expect(selfTestFailed(bad)).toBe(true)
    expect(selfTestText(bad, false)).toMatch(told)
    expect(selfTestText(bad, false)).not.toContain('\u001b')
    expect(selfTestText(bad, false)).toMatch(/^FAIL {2}/m)
    expect(selfTestText(bad, false)).toMatchSnapshot()
  })

  it('that is interrupted has not failed, though no bug made a check fail so far', () => {
    const text = interruptedText({...sound, vacuous: ['records-valid']})
    expect(text).toMatch(/^INTERRUPTED/)
    expect(text).toMatchInlineSnapshot(
      `"INTERRUPTED  so far: 1 planted bugs caught, 1 controls passed, 0 false positives"`,
    )
  })
})
