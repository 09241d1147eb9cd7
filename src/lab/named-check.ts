import {ChronikError, EXIT} from '../base/errors.ts'
import type {Check} from '../checks/check.ts'
import {CHECK_IDS, findCheck} from '../checks/definitions/index.ts'

/** The built-in check that a lab has asked for by its name or id. Throws a usage error if there is none. */
export function namedCheck(id: string): Check {
  const check = findCheck(id)
  if (check) return check
  const available = Object.keys(CHECK_IDS).join(' ')
  throw new ChronikError('CHRONIK_LAB', EXIT.usage, `unknown check ${id}; available: ${available}`)
}
