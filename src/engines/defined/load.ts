import {statSync} from 'node:fs'
import {basename} from 'node:path'
import {ChronikError, EXIT, messageOf} from '../../base/errors.ts'
import {importUserModule} from '../../base/io/node/user-module.ts'
import {oneLine} from '../../base/one-line.ts'
import type {Engine} from '../engine.ts'
import {engineFrom} from './engine.ts'
import {mistakeIn} from './mistakes.ts'
import {validated} from './validate.ts'

/** Runs an engine file. The engine is named after the file, with its extension, so no built-in one has that name. */
export async function loadEngineFile(path: string): Promise<Engine> {
  if (!statSync(path, {throwIfNoEntry: false})?.isFile())
    throw new ChronikError('CHRONIK_NO_ENGINE', EXIT.usage, `The engine file ${oneLine(path)} does not exist.`)
  const exported = await importUserModule(path).catch((thrown: unknown) => {
    throw mistakeIn(path, undefined, messageOf(thrown).split('\n')[0].trim(), thrown)
  })
  return engineFrom(basename(path).replace(/[^\p{L}\p{N}._-]/gu, '-'), validated(exported, path), path)
}
