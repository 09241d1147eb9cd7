import {ChronikError, EXIT} from '../base/errors.ts'
import type {Check} from '../checks/check.ts'
import {CHECKS, findCheck} from '../checks/definitions/index.ts'

/** The built-in check that a lab has asked for. Throws a usage error if there is none. */
export function namedCheck(name: string): Check {
  const check = findCheck(name)
  if (check) return check
  const available = [...CHECKS.keys()].join(' ')
  throw new ChronikError('CHRONIK_LAB', EXIT.usage, `unknown check ${name}; available: ${available}`)
}
