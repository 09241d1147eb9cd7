// Loads a workload that the user has named on the command line.
import {resolve} from 'node:path'
import {messageOf, UsageError} from '../base/errors.ts'
import {importUserModule} from '../base/io/node/user-module.ts'
import {oneLine} from '../base/one-line.ts'
import type {AnyWorkload} from '../workloads/calls/definition.ts'
import {whyInvalid} from './api-guard.ts'
import {OWN_WORKLOAD} from './argument-schemas.ts'

export async function loadWorkload(file: string): Promise<AnyWorkload> {
  const exported = await importUserModule(resolve(file)).catch((error: unknown) => {
    throw new UsageError(`Cannot load ${file}: ${oneLine(messageOf(error))}`)
  })
  const why = whyInvalid({'the default export': OWN_WORKLOAD}, [exported])
  if (why !== undefined) throw new UsageError(`${file} must default-export the result of defineWorkload: ${why}.`)
  return exported as AnyWorkload
}
