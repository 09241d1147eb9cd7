// The verdict and the files of each kind of finding, from searches of simulated programs.
import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import type {GeneratedCalls} from '../../src/base/contracts/generated-calls.ts'
import type {Judgement} from '../../src/checks/verdict.ts'
import {CrashSearch} from '../../src/search/crash/search.ts'
import {RestartSearch} from '../../src/search/restart/search.ts'
import type {EngineCalls, Servers} from '../../src/search/restart/server.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {textOf} from '../helpers/verdict-text.ts'
import {FakeSubject, store} from '../search/crash/fake-program.ts'
import {expectText} from './snapshot.ts'

function newHost() {
  const verdicts: Array<Judgement & {title: string}> = []
  const host = {
    runDir: tempDir(),
    signal: new AbortController().signal,
    rerun: (lab: string) => `chronik verify ${lab}`,
    judged: (title: string, judgement: Judgement) => void verdicts.push({...judgement, title}),
    note() {},
  }
  return {host, verdicts}
}

/** The first finding's verdict, its regression test, and the texts in its folder. */
function textsOf(runDir: string, verdicts: readonly Judgement[]): Record<string, string> {
  const verdict = verdicts.find(({finding}) => finding)
  const dir = verdict?.finding?.dir
  if (!verdict || !dir) return expect.fail('The search has no finding with a folder.')
  const inFolder = readdirSync(join(runDir, dir)).filter(name => /\.(md|sh)$/.test(name))
  const files = [`${dir}.ts`, ...inFolder.sort().map(name => join(dir, name))]
  const texts = [['verdict', textOf(verdict)], ...files.map(file => [file, readFileSync(join(runDir, file), 'utf8')])]
  return Object.fromEntries(texts.map(([name, text]) => [name, text.replaceAll(runDir, 'RUN')]))
}

it.for([
  ['kill', 'manifest in place', undefined],
  ['power-loss', 'manifest unsynced', undefined],
  ['torn-write', 'no checksum', undefined],
  ['lost-write', 'log unsynced', undefined],
  ['early-response', 'responds first', undefined],
  ['second-crash', 'recovery rewrites', undefined],
  ['error', 'ignores fsync error', undefined],
  ['directory', 'no directory fsync', 'posix'],
] as const)('a finding of the crash search: %s', async ([kind, bug, fileSystem]) => {
  const {host, verdicts} = newHost()
  const options = {...host, jobs: 1, failFast: true, fileSystem, time() {}, emit() {}}
  await new CrashSearch(async () => new FakeSubject(store(bug)), options).check()
  await expectText(`finding-of-${kind}`, textsOf(host.runDir, verdicts))
})

it('a finding of verify restart', async () => {
  type Store = Map<string, {size: number}>
  const calls: GeneratedCalls<Store, Store> = {
    connect: async items => items,
    calls: [
      {
        name: 'create',
        arguments: {properties: {size: {enum: [7]}}, required: ['size']},
        make: async (items, {size}, {name}) => void items.set(name, {size}),
      },
    ],
    state: async (items, {name}) => items.get(name) ?? {},
    quietMs: 1,
    sequencesPerServer: 10,
  }
  const servers: Servers = {
    calls: calls as EngineCalls,
    sizes: [1],
    servesWithinMs: 1_000,
    controlMinMs: 5,
    whyNoPowerLoss: 'it has no disk',
    async open() {
      const items: Store = new Map()
      const nothing = async () => undefined
      const start = async () => {
        for (const item of items.values()) item.size = 0
      }
      return {
        nodes: [items],
        start,
        end: nothing,
        close: nothing,
        exit: nothing,
        output: () => [''],
        export: async () => [],
      }
    },
  }
  const {host, verdicts} = newHost()
  const search = new RestartSearch(servers, {
    ...host,
    seed: '1',
    workers: 1,
    program: 'store',
    progress() {},
    suspected() {},
  })
  await search.search()
  await expectText('finding-of-restart', textsOf(host.runDir, verdicts))
})
