// The calls of each feature, and their shares.
import {oneOf, shuffled} from '../../base/random.ts'
import type {Process} from '../calls/definition.ts'
import type {KeyChange, WatchClient} from './client.ts'
import {CALL_FEATURES, type CallFeature, weightOf} from './features.ts'
import {type Context, deletionOf, type WatchCall} from './keys.ts'
import type {SharedKeys} from './shared-keys.ts'

const CHANGES_PER_TRANSACTION_MAX = 4
const LEASES_MAX = 3
const STEPS = 2 ** 20

interface Scope {
  client: Process<WatchClient>
  bucket: string
  shared: SharedKeys
  random: Context['random']
}

interface Operation {
  /** The weight of its feature multiplies this. */
  share: number
  make(scope: Scope): Promise<WatchCall>
}

const OPERATIONS: Record<CallFeature | 'write', Operation> = {
  write: {share: 12, make: ({client, bucket, shared}) => client.call('write', {bucket, change: shared.put()})},
  delete: {
    share: 6,
    make: ({client, bucket, shared}) => client.call('write', {bucket, change: deletionOf(shared.key())}),
  },
  deleteRange: {
    share: 3,
    make: ({client, bucket, shared}) => client.call('deleteRange', {bucket, prefix: shared.range()}),
  },
  transact: {share: 8, make: scope => scope.client.call('transact', {bucket: scope.bucket, changes: changes(scope)})},
  readInTransaction: {
    share: 2,
    make: ({client, bucket, shared}) =>
      client.call('transact', {bucket, changes: [shared.put()], readAt: shared.anyRevision()}),
  },
  read: {
    share: 6,
    make: ({client, bucket, shared, random}) =>
      client.call('read', {bucket, prefix: shared.prefix(), at: oneOf(random, [undefined, shared.anyRevision()])}),
  },
  compact: {
    share: 2,
    make: ({client, bucket, shared}) => client.call('compact', {bucket, revision: shared.pastRevision()}),
  },
  defragment: {share: 1, make: ({client, bucket}) => client.call('defragment', {bucket})},
  revokeLease: {share: 4, make: useLease},
  setPermission: {share: 10, make: usePermission},
}

function changes({shared, random}: Scope): KeyChange[] {
  const keys = shuffled(random, shared.keys).slice(0, 2 + random.below(CHANGES_PER_TRANSACTION_MAX - 1))
  return keys.map(key => (random.below(3) === 0 ? deletionOf(key) : shared.put(key)))
}

function useLease({client, bucket, shared, random}: Scope): Promise<WatchCall> {
  const {leases} = shared
  if (leases.length === 0 || (leases.length < LEASES_MAX && random.below(4) === 0))
    return client.call('grantLease', {bucket})
  if (random.below(3) > 0) return client.call('write', {bucket, change: shared.put(), lease: oneOf(random, leases)})
  return client.call('revokeLease', {bucket, lease: leases.splice(random.below(leases.length), 1)[0]})
}

function usePermission({client, bucket, shared, random}: Scope): Promise<WatchCall> {
  return random.below(4) === 0
    ? client.call('setPermission', {bucket, key: shared.key(), isGranted: random.below(2) === 0})
    : client.call('write', {bucket, change: shared.put(), asUser: true})
}

/** Draws the calls of a run by the weights of its mix. */
export class Operations {
  readonly #context: Context
  readonly #shared: SharedKeys
  readonly #weights = new Map<Operation, number>()

  constructor(context: Context, shared: SharedKeys, writeWeight: number) {
    this.#context = context
    this.#shared = shared
    const add = (operation: Operation, weight: number): unknown =>
      this.#weights.set(operation, operation.share * weight)
    add(OPERATIONS.write, writeWeight)
    for (const feature of CALL_FEATURES) add(OPERATIONS[feature], weightOf(context, feature))
    if (!context.calls.some(({f, result}) => f === 'setAuthentication' && result === 'ok'))
      this.#weights.delete(OPERATIONS.setPermission)
  }

  /** Makes one call. A feature that the client lacks is not drawn again. */
  async next(client: Process<WatchClient>): Promise<WatchCall> {
    const {prefix: bucket, random} = this.#context
    const operation = this.#draw()
    const call = await operation.make({client, bucket, shared: this.#shared, random})
    if (call.unsupported) this.#weights.delete(operation)
    this.#shared.note(call)
    return call
  }

  #draw(): Operation {
    const total = [...this.#weights.values()].reduce((sum, weight) => sum + weight, 0)
    let left = (total * this.#context.random.below(STEPS)) / STEPS
    for (const [operation, weight] of this.#weights) {
      if (left < weight) return operation
      left -= weight
    }
    return OPERATIONS.write
  }
}
