import {readdirSync, readFileSync} from 'node:fs'
import {describe, expect, it} from 'vitest'
import {PURPOSES, suiteList} from '../../src/cli/verify/suite-list.ts'
import {contractOf} from '../../src/engines/index.ts'
import {findLab, findRuns, SUITES, whyNotFor} from '../../src/run/suites.ts'

describe('a suite', () => {
  it('is run on every broker of which it says something', () => {
    const on = (engine: string) =>
      SUITES.filter(s => !whyNotFor(findLab(s.name), contractOf({engine}))).map(s => s.name)
    expect(on('embedded')).toEqual(SUITES.map(s => s.name).filter(name => name !== 'restart'))
    for (const engine of ['nats', 'etcd', 'kafka']) expect(on(engine)).toContain('restart')
    expect(on('embedded').filter(name => !on('kafka').includes(name))).toEqual(['cut-points', 'scenarios'])
    expect(on('etcd')).not.toContain('compaction')
    expect(on('nats')).toContain('compaction')
    expect(on('chronik-server')).toEqual(['recovery', 'chaos', 'network', 'upgrade'])
  })

  it("of somebody's own is always run, whatever it is called", () => {
    expect(whyNotFor(findLab('labs/cut-points.ts'), contractOf({engine: 'kafka'}))).toBeUndefined()
  })
})

it('verify ls has each suite once in 80 columns, and those of the embedded broker last', () => {
  const listed = PURPOSES.map(purpose => Object.keys(purpose.suites))
  expect(listed.flat().sort()).toEqual(SUITES.map(suite => suite.name).sort())
  expect(listed.at(-1)).toEqual(SUITES.filter(suite => suite.requires?.includes('wal-format')).map(suite => suite.name))
  expect(suiteList(SUITES).filter(line => line.length > 80)).toEqual([])
})

it('scenarios are every lab in their folder, each with the word that runs it again', () => {
  const inFolder = readdirSync('labs/scenarios').map(file => `scenarios/${file.replace(/\.ts$/, '')}`)
  expect(findRuns('scenarios').map(({lab}) => lab.typed)).toEqual(inFolder.sort())
})

it('a scenario that asks for --power-loss gets it among all scenarios, and by itself runs on the disks that it is given', () => {
  for (const {lab, powerLoss = false} of findRuns('scenarios')) {
    const source = readFileSync(`labs/${lab.typed}.ts`, 'utf8')
    expect(powerLoss, lab.typed).toBe(/(with|needs) --power-loss\.'/i.test(source))
    expect(source).not.toContain("disk: 'lossy'")
    expect(findRuns(lab.typed)).toEqual([{lab}])
  }
})

it('every suite and scenario starts the background workload, unless it counts the losses of each fault', () => {
  const labs = SUITES.flatMap(({name}) => findRuns(name)).map(({lab}) => `labs/${lab.typed}.ts`)
  // The crash search has workloads of its own.
  labs[labs.indexOf('labs/crash-points.ts')] = 'labs/parts/named-points.ts'
  expect(labs.filter(file => !/background: true|startWithBackground\(/.test(readFileSync(file, 'utf8')))).toEqual([
    'labs/durability.ts',
    'labs/restart.ts',
  ])
})

it('only crash-points is the crash search, and only it and restart have workers of their own', () => {
  const labs = SUITES.flatMap(({name}) => findRuns(name)).map(({lab}) => lab)
  expect(labs.filter(lab => lab.isCrashSearch).map(lab => lab.name)).toEqual(['crash-points'])
  expect(labs.flatMap(lab => (lab.hasWorkers ? lab.name : [])).sort()).toEqual(['crash-points', 'restart'])
  expect(findLab('./labs/crash-points.ts').isCrashSearch).toBeUndefined()
})
