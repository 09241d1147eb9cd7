import {randomBytes} from 'node:crypto'
import {rmSync} from 'node:fs'
import type {EngineOptions} from '../base/contracts/engine.ts'
import {DEFAULT_SETTINGS} from '../base/contracts/node-config.ts'
import {UsageError} from '../base/errors.ts'
import {makeTemporaryFolder} from '../base/io/node/make-folder.ts'
import {nodeOf} from './defined/node.ts'
import type {Engine} from './engine.ts'

/** Runs an engine's installer. `freePort` finds a client port whose related ports are free too. */
export async function installEngine(
  {name, definition}: Engine,
  {options, log, freePort}: {options: EngineOptions; log(line: string): void; freePort(): Promise<number>},
): Promise<{home: string}> {
  if (!definition.install) throw new UsageError(`The engine ${name} has no installer.`, 'chronik engine ls')
  const dir = makeTemporaryFolder('chronik-install-')
  const settings = {...DEFAULT_SETTINGS, 'min.insync.replicas': 1, 'default.replication.factor': 1}
  const node = {node: 1, peers: [], dataDir: dir, clusterId: randomBytes(16).toString('hex'), settings}
  try {
    return await definition.install({
      options,
      log,
      scratchNode: async () =>
        nodeOf(definition, {...node, kafka: {host: '127.0.0.1', port: await freePort()}}, {dir, options}),
    })
  } finally {
    rmSync(dir, {recursive: true, force: true})
  }
}
