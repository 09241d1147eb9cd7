import {existsSync} from 'node:fs'
import type {EngineFile} from '../../../base/contracts/engine.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {oneLine} from '../../../base/one-line.ts'
import {engineOf} from '../../../engines/index.ts'
import {type ClusterSpec, writeSpec} from './spec.ts'

/** Updates a stored cluster whose engine file has been edited, or has moved to `named`. */
export async function withCurrentEngineFile(dir: string, spec: ClusterSpec, named?: EngineFile): Promise<ClusterSpec> {
  const stored = spec.engineOptions?.file
  if (!stored) return spec
  const {path} = named ?? stored
  if (!existsSync(path)) {
    const message = `The engine file of ${spec.name}, ${oneLine(path)}, does not exist. If it has moved, pass its new path with --engine.`
    throw new ChronikError('CHRONIK_NO_ENGINE', EXIT.environment, message)
  }
  const {contract, ports} = await engineOf({engineFile: {...stored, path}})
  const layout = ({step, raftOffset, more}: EngineFile['ports']): string => [step, raftOffset, ...more].join()
  if (layout(ports) !== layout(stored.ports)) {
    const message = `${oneLine(path)} declares other ports than when ${spec.name} was created. Restore them, or purge the cluster.`
    throw new ChronikError('CHRONIK_OTHER_SETTINGS', EXIT.labState, message)
  }
  const current = {...spec, engineOptions: {...spec.engineOptions, file: {path, contract, ports}}}
  writeSpec(dir, current)
  return current
}
