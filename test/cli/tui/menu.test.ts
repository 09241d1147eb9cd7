import {readFileSync} from 'node:fs'
import {Config, type Interfaces} from '@oclif/core'
import {describe, expect, it, vi} from 'vitest'
import type {ClusterSnapshot} from '../../../src/base/contracts/supervisor-protocol.ts'
import {packageRoot} from '../../../src/base/package-root.ts'
import {faultMenu} from '../../../src/cli/dashboard/fault-menu.ts'
import {lacksOfCluster} from '../../../src/cli/dashboard/lacks.ts'
import {suiteMenu} from '../../../src/cli/dashboard/suite-menu.ts'
import {splitArguments} from '../../../src/cli/split-arguments.ts'
import type {Pressed} from '../../../src/cli/tui/effects.ts'
import {pressed} from '../../../src/cli/tui/keys.ts'
import {commandOf, type MenuItem} from '../../../src/cli/tui/menu.ts'
import type {Model} from '../../../src/cli/tui/model.ts'
import {type Action, presetsFor} from '../../../src/cluster/faults/catalogue.ts'
import {frequentCrashPoints} from '../../../src/cluster/faults/crash-point.ts'
import {contractOf} from '../../../src/engines/index.ts'
import {drawn, killedLeader, killedNode, snapshot, told, upNode} from './sample.ts'

const manifest: Interfaces.Manifest = JSON.parse(readFileSync(`${packageRoot()}/oclif.manifest.json`, 'utf8'))
const config = await Config.load(packageRoot())
const KAFKA = {engine: 'kafka', disk: 'lossy'} as const

function faults(more: Partial<ClusterSnapshot> = {}, group = '__raft_metadata/0'): MenuItem[] {
  const shown = snapshot(more)
  return faultMenu(Object.values(manifest.commands), lacksOfCluster(shown), {snapshot: shown, group, selected: 2})
}

const suites = (more: Partial<ClusterSnapshot> = {}): MenuItem[] =>
  suiteMenu(snapshot(more), name => `chronik verify ${name}`)
const available = (items: MenuItem[]): string[] => items.filter(item => !item.whyNot).map(item => item.name)
const open = (items = faults(), model = killedLeader()): Model => told(model, {what: 'menu', name: 'Faults', items})
const press = (model: Model, ...keys: string[]): Pressed =>
  keys.reduce<Pressed>((last, key) => pressed(last.model, key, 8), {model, effects: []})

/** Runs the item's command up to the request to the supervisor. */
async function actionOf(item: MenuItem): Promise<Action> {
  const name = item.command.split(' ')
  const {default: Command} = await import(`${packageRoot()}/src/cli/commands/${name.slice(1).join('/')}.ts`)
  const command = new Command(splitArguments(commandOf(item))?.slice(name.length), config)
  command.perform = vi.fn()
  const signalHandlers = vi.spyOn(process, 'on').mockReturnThis()
  await command.run().finally(() => signalHandlers.mockRestore())
  return command.perform.mock.calls[0][0]
}

describe('fault menu', () => {
  it.each([{}, KAFKA])('each command parses to its preset, with every offered target: %o', async cluster => {
    const presets = presetsFor(lacksOfCluster(snapshot(cluster)), frequentCrashPoints(contractOf(snapshot(cluster))))
    for (const [i, item] of faults(cluster, 'load/1').entries()) {
      const {who: _, ...expected} = presets[i].action as {who?: unknown}
      const target = item.fields.find(field => field.name === 'target')
      for (const value of [target?.value ?? '', ...(target?.choices ?? [])]) {
        const fields = item.fields.map(field => (field === target ? {...field, value} : field))
        expect(await actionOf({...item, fields})).toMatchObject(expected)
      }
    }
  })

  it('aims each fault at a node that it can hit', () => {
    const aimed = (nodes: ClusterSnapshot['nodes']) =>
      ['kill', 'damage: tear', 'cluster replace'].map(name => {
        const item = faults({nodes}).find(one => one.name === name)
        return item?.whyNot ? 'n/a' : Number.parseInt(item?.fields.find(f => f.name === 'target')?.value ?? '', 10)
      })
    expect(aimed([upNode(1), upNode(2), upNode(3)])).toEqual([2, 'n/a', 2])
    expect(aimed([upNode(1), killedNode(2), upNode(3)])).toEqual([1, 2, 2])
    expect(aimed([killedNode(1), killedNode(2), killedNode(3)])).toEqual(['n/a', 2, 2])
  })

  it('does not repeat the previous fault on the node that it killed', () => {
    const [lastFault] = faults({nodes: [upNode(1), upNode(2)]})
    const {menu} = open(faults({nodes: [upNode(1), killedNode(2)]}), {...killedLeader(), lastFault})
    expect([lastFault, menu?.items[0]].map(item => item && commandOf(item))).toEqual([
      'chronik kill 2',
      'chronik kill 1',
    ])
  })

  it('offers every disk and request command', () => {
    const offered = faults(KAFKA).map(item => item.command.split(' ').slice(1).join(':'))
    expect(Object.keys(manifest.commands).filter(id => /^(disk|request):/.test(id) && !offered.includes(id))).toEqual(
      [],
    )
  })

  it.each([
    ['power loss', {disk: 'lossy'}, {}],
    ['disk full', {engine: 'nats', disk: 'lossy'}, {engine: 'nats'}],
    ['disk hold', KAFKA, {disk: 'lossy'}],
    ['request drop', KAFKA, {engine: 'etcd'}],
    ['partition', {}, {nodes: [upNode(2)]}],
  ] as Array<
    [string, Partial<ClusterSnapshot>, Partial<ClusterSnapshot>]
  >)('%s depends on the cluster', (name, has, lacks) => {
    expect(available(faults(has))).toContain(name)
    expect(available(faults(lacks))).not.toContain(name)
  })

  it('runs the command that it shows, and offers it again', () => {
    const menu = open(faults(), {...killedLeader(), clusterFlag: ' -c five'})
    const form = press(menu, ...'clock', 'enter', 'right', 'down', ...'-1h', 'down', 'down', ...'5s').model
    const line = 'clock --leader --by=-1h --for 5s -c five'
    expect(drawn(form, {columns: 60, rows: 12})).toContain(`$ chronik ${line}`)
    const {model, effects} = press(form, 'enter')
    expect(effects).toMatchObject([{effect: 'inject', words: line.split(' ')}])
    expect(press(open(faults(), model), 'enter', 'enter').effects).toMatchObject([{words: line.split(' ')}])
  })

  it('passes a value with quotes as one argument', () => {
    const {effects} = press(open(), ...'clock', 'enter', 'down', ...`a' "$b`, 'enter')
    expect(effects).toMatchObject([{words: ['clock', '2', '--by', `a' "$b`]}])
  })

  it('runs nothing for an unavailable fault, without a match, or after Esc', () => {
    for (const keys of [[...'power'], [...'Kq!'], ['enter', 'escape', 'escape']])
      expect(press(open(), ...keys, 'enter', 'enter').effects).toEqual([])
  })

  it.each([
    ['faults', [...'po']],
    ['fault-form', [...'one-way', 'enter', 'down']],
  ])('draws %s', (name, keys) =>
    expect(drawn(press(open(), ...keys).model, {columns: 80, rows: 24})).toMatchFileSnapshot(
      `frames/${name}-80x24.txt`,
    ))
})

describe('suite menu', () => {
  it('starts a suite on this cluster, unless it damages files', () => {
    const start = (name: string) => press(open(suites()), ...name, 'enter', 'enter').effects
    expect(start('chaos')).toEqual([{effect: 'verify', suite: 'chaos'}])
    expect(start('crash-points')).toMatchObject([{effect: 'run', words: ['verify', 'crash-points']}])
  })

  it('follows the engine', () => {
    expect(available(suites())).toContain('transactions')
    expect(available(suites({engine: 'nats'}))).not.toContain('transactions')
  })
})

it('F, V and S request the menus and a lab', () => {
  expect([...'FVS'].flatMap(key => press(killedLeader(), key).effects)).toMatchObject([
    {effect: 'menu', name: 'Faults'},
    {effect: 'menu', name: 'Suites'},
    {effect: 'saveLab', name: 'session-124107'},
  ])
})
