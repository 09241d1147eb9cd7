import {ChronikError, EXIT} from '../../base/errors.ts'
import type {Restarts} from './api.ts'

/** The `restarts` of a lab that has no servers of its own. */
export const NO_RESTARTS: Restarts = {search: needsOwnServers, check: needsOwnServers}

function needsOwnServers(): never {
  throw new ChronikError('CHRONIK_LAB', EXIT.usage, "restarts needs a lab with needs: ['generated-calls'], and no -c")
}
