import {mkdirSync, readdirSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {takeLock} from '../../../../src/cluster/supervisor/files/lock.ts'
import {requireFreeNames} from '../../../../src/cluster/supervisor/files/names.ts'
import {create, newSpec} from '../../../../src/cluster/supervisor/files/plan.ts'
import {removeCluster} from '../../../../src/cluster/supervisor/files/remove.ts'
import {Journal} from '../../../../src/cluster/supervisor/journal.ts'
import {up} from '../../../../src/cluster/supervisor/up.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

let dir: string
beforeEach(() => {
  dir = tempDir()
})

function put(...paths: string[]): void {
  for (const path of paths) {
    mkdirSync(dirname(join(dir, path)), {recursive: true})
    writeFileSync(join(dir, path), 'mine')
  }
}

describe('a new cluster in a folder that has files', () => {
  it.each([
    'lock',
    'reserve',
    'routes',
    'events.jsonl',
    'node1.log',
    'ca.pem',
    'session/notes',
    'node4/data',
  ])('is refused if it would take over %s, and changes nothing', async path => {
    put(path)
    const starting = up({place: {name: 'default', dir}, security: 'tls'}, {name: 'test', pid: process.pid})
    await expect(starting).rejects.toMatchObject({exitCode: 2})
    expect(readdirSync(dir)).toEqual([path.split('/')[0]])
  })

  it('accepts other names, and what a failed start has left', () => {
    put('notes.txt', 'ca.pem', 'routes.js', 'supervisor.log', 'node1.log')
    new Journal(dir).add('cluster', 'the start failed')
    takeLock(dir)
    expect(() => requireFreeNames(dir, {hasSecurity: false})).not.toThrow()
  })

  it('is purged without the files whose names only resemble its own', async () => {
    const {spec} = await newSpec({name: 'default', newPorts: true})
    create(dir, spec)
    const mine = ['ca.pem', 'client.properties', 'cluster.json.bak', 'lock.txt', 'node1.log.old', 'routes.js']
    put(...mine, 'node1.log.1', 'routes.direct.1.9092', 'faults.json.tmp')
    expect(removeCluster(dir, spec.clusterId)).toEqual(mine)
  })
})
