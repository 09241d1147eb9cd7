import {messageOf} from '../../base/errors.ts'
import type {Broker, Committed, KeyChange, Rejected, WatchClient} from '../api.ts'
import {encode, type KeyValue, keysUnder, rejection} from './gateway.ts'
import {call} from './http.ts'
import {entryOf, WatchStream} from './watch-stream.ts'

interface Response {
  header: {revision: string}
}

/** A year. */
const LEASE_SECONDS = 31_536_000
const NO_SUCH_REVISION = /required revision (has been compacted|is a future revision)/

export function connectWatch([node]: readonly Broker[]): WatchClient {
  let stream: WatchStream | undefined
  const closeStream = (): void => {
    stream?.close()
    stream = undefined
  }
  const commit = (method: string, body: object, signal: AbortSignal): Promise<Committed | Rejected> =>
    call<Response>(node, method, body, signal).then(({header}) => ({revision: Number(header.revision)}), rejection)
  return {
    write: ({change, lease}, {signal}) =>
      commit(change.value === null ? 'kv/deleterange' : 'kv/put', {...bodyOf(change), lease}, signal),
    transact({changes}, {signal}) {
      const success = changes.map(one => ({[one.value === null ? 'request_delete_range' : 'request_put']: bodyOf(one)}))
      return commit('kv/txn', {success}, signal)
    },
    deleteRange: ({prefix}, {signal}) => commit('kv/deleterange', keysUnder(prefix), signal),
    grantLease: (_, {signal}) =>
      call<{ID: string}>(node, 'lease/grant', {TTL: LEASE_SECONDS}, signal).then(({ID}) => ({lease: ID}), rejection),
    revokeLease: ({lease}, {signal}) =>
      commit('lease/revoke', {ID: lease}, signal).catch((error: unknown) => {
        if (messageOf(error).includes('requested lease not found')) return {}
        throw error
      }),
    async watch(request) {
      if (stream?.watcher !== request.watcher) closeStream()
      stream ??= new WatchStream(node, request)
      const taken = await stream.take()
      if ('oldest' in taken) closeStream()
      return taken
    },
    read: ({prefix, at}, {signal}) =>
      call<Response & {kvs?: KeyValue[]}>(
        node,
        'kv/range',
        {...keysUnder(prefix), revision: at, serializable: true},
        signal,
      ).then(
        ({header, kvs = []}) => ({revision: at ?? Number(header.revision), entries: kvs.map(entryOf)}),
        revisionRejection,
      ),
    // `physical` waits until the revisions are gone from the database, so that a defragmentation frees their pages.
    compact: ({revision}, {signal}) =>
      call(node, 'kv/compaction', {revision, physical: revision % 2 === 0}, signal).then(
        () => undefined,
        revisionRejection,
      ),
    defragment: (_, {signal}) => call(node, 'maintenance/defragment', {}, signal).then(() => undefined, rejection),
    close: closeStream,
  }
}

function bodyOf({key, value, bytes}: KeyChange): object {
  return {key: encode(key), ...(value !== null && {value: encode(value.padEnd(bytes))})}
}

function revisionRejection(error: unknown): Rejected {
  return NO_SUCH_REVISION.test(messageOf(error)) ? {rejected: messageOf(error)} : rejection(error)
}
