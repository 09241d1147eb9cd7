import {createRequire} from 'node:module'
import {pathToFileURL} from 'node:url'
import {ChronikError, EXIT} from '../base/errors.ts'
import {importUserModule} from '../base/io/node/user-module.ts'
import type {Lab} from '../lab/api.ts'
import {whyInvalid} from '../lab/api-guard.ts'
import {LAB_OPTIONS} from '../lab/argument-schemas.ts'
import {enableSourceLocations} from '../lab/source-location.ts'

/** Loads a built-in lab or a user's, which may be TypeScript. */
export async function loadLab(module: string): Promise<Lab> {
  enableSourceLocations()
  const isNative = /\.mjs$/.test(module) && findsPackage(module)
  const loaded: unknown = isNative ? (await import(pathToFileURL(module).href)).default : await importUserModule(module)
  const lab = loaded as Partial<Lab> | undefined
  if (lab?.chronikLab !== 1 || typeof lab.run !== 'function')
    throw new ChronikError(
      'CHRONIK_NO_LAB',
      EXIT.usage,
      `${module} must default-export the result of lab() from chronik/lab`,
    )
  const why = whyInvalid({lab: LAB_OPTIONS}, [lab.about])
  if (why !== undefined)
    throw new ChronikError('CHRONIK_NO_LAB', EXIT.usage, `${module}: invalid lab() options: ${why}`)
  return lab as Lab
}

/** Can Node.js itself resolve `chronik/lab` from that file? */
function findsPackage(module: string): boolean {
  try {
    createRequire(module).resolve('chronik/lab')
    return true
  } catch {
    return false
  }
}
