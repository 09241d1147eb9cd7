// A correct broker passes with the examples of the manual, and without any one optional field.

import {cpSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach, describe, expect, it} from 'vitest'
import type {EngineCheckResult} from '../../../src/run/engine-check/check.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'
import {sampledTests} from '../../helpers/sampled-tests.ts'
import {sampled, sized} from '../../helpers/sized.ts'

const slow = sampledTests()
let home: Home
beforeEach(() => {
  home = new Home()
  cpSync(join(projectRoot, 'test/servers/replicated'), home.dir, {recursive: true})
})
afterEach(() => home.remove())

async function checked(file: string, env = {}): Promise<EngineCheckResult> {
  return JSON.parse((await home.run(['engine', 'check', file, '--json'], {env})).stdout)
}

async function expectPass(file: string, env = {}): Promise<void> {
  const {code, stdout, stderr} = await home.run(['verify', 'recovery', '-e', file, '--rate', '50/s'], {env})
  expect(code, stdout + stderr).toBe(0)
}

const OF_THE_MOCK = `config: base.config, client: base.client, nodeId: base.nodeId,
disk(dir) {
  const {term, vote} = JSON.parse(readFileSync(dir + '/raft.json', 'utf8'))
  return {hardState: {file: 'raft.json', term, vote}}
},
damage: ['**/*.log', 'snapshots/*'],
`

describe("the manual's examples", () => {
  beforeEach(() => {
    const page = readFileSync(join(projectRoot, 'docs/raft-program.md'), 'utf8')
    const portable = process.platform === 'linux' ? page : page.replaceAll('peer.listen', 'peer.advertise')
    const [file, state, recovered] = [...portable.matchAll(/^```ts\n(.*?)^```/gms)].map(([, code]) => code)
    // The mock takes its settings from a file, and has its own ids, protocol and files.
    const imports = "import {readFileSync} from 'node:fs'\nimport {base} from './base.ts'\n"
    const rest = `${OF_THE_MOCK}${state}${recovered}})\n`
    writeFileSync(join(home.dir, 'mine.ts'), imports + file.replace(/^ {2}workloads:.*/ms, () => rest))
    const script = `#!/bin/sh\nexec '${process.execPath}' '${home.dir}/broker.mjs' "$(dirname "$4").conf"\n`
    writeFileSync(join(home.dir, 'mine'), script, {mode: 0o700})
  })

  it('pass engine check', async () => {
    const {parts, logs} = await checked('./mine.ts')
    const ok = parts.flatMap(({part, result}) => (result === 'ok' ? part : []))
    expect(ok).toEqual(expect.arrayContaining(['failover', 'restart', 'no quorum', 'state', 'disk', 'damage']))
    expect(logs).toBeUndefined()
  })

  slow('pass verify recovery', () => expectPass('./mine.ts'))
})

slow('engine check finds a term that is not the current one, and keeps the logs', async () => {
  const {parts, logs} = await checked('./engine.ts', {TERM_OF_LAST_ENTRY: '1'})
  expect(parts.filter(({result}) => result === 'fail')).toMatchObject([
    {part: 'state', detail: expect.stringMatching(/^engine\.ts:\d+: .*term 1.*currentTerm/)},
  ])
  expect(() => readFileSync(join(`${logs}`, 'n1.log'))).not.toThrow()
})

// Fields that do not depend on each other share a run.
const MAIN_OMISSIONS = [
  'maxNodes,minNodes,env,files,format,ready,damage,locate,release,defaults,rules,lightweight,metadataGroup',
  'state,partitions',
  'state.leader,raft.applied,partitions.end,hardState.commit,item.summary',
]
const FURTHER_OMISSIONS = [
  'state',
  'partitions',
  'disk',
  'state.vote,raft.leader,hardState.at,hardState.bytes,item.content,item.deleted,disk.snapshots',
  'state.applied,raft.vote,item.at,item.bytes,disk.records,disk.partitions',
  'partitions.raft,disk.entries,disk.partitions.records',
  'disk.hardState',
]
const OMISSIONS = sized({long: MAIN_OMISSIONS, large: [...MAIN_OMISSIONS, ...FURTHER_OMISSIONS]})

it.for(sampled(OMISSIONS))('a correct broker passes without %s', {timeout: 300_000}, async without => {
  const env = {WITHOUT: without}
  expect((await checked('./engine.ts', env)).parts.filter(({result}) => result === 'fail')).toEqual([])
  await expectPass('./engine.ts', env)
})
