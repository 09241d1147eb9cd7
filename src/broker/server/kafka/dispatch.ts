import {shortLivedBytes} from '../../../base/bytes.ts'
import {SUPER_USERS} from '../../../base/contracts/security.ts'
import {messageOf} from '../../../base/errors.ts'
import {KafkaError} from '../../../protocol/kafka/errors.ts'
import {API_KEYS} from '../../../protocol/kafka/generated/api-keys.ts'
import type * as versionResponses from '../../../protocol/kafka/generated/api-versions-response.ts'
import * as ApiVersions from '../../../protocol/kafka/generated/apis/api-versions.ts'
import {WireError, WireReader, WireWriter} from '../../../protocol/kafka/wire.ts'
import type {Backend} from '../backend.ts'
import {type Api, api, CLOSE, type ResponseWriter} from './api.ts'
import type {GroupCoordinator} from './coordinator/coordinator.ts'
import {type CoordinatorRules, defaultCoordinatorRules} from './coordinator/rules.ts'
import {forward, wasForwarded} from './forwarding.ts'
import {OPERATION, permissionsOf} from './guards/guard.ts'
import {aclApis} from './handlers/acls.ts'
import {alterConfigs, incrementalAlterConfigs} from './handlers/alter-configs.ts'
import {describeCluster} from './handlers/cluster.ts'
import {describeConfigs, listConfigResources} from './handlers/configs.ts'
import {credentialApis} from './handlers/credentials.ts'
import {electLeaders} from './handlers/elections.ts'
import {featuresOf, updateFeatures} from './handlers/features.ts'
import {fetch} from './handlers/fetch.ts'
import {groupDeletions} from './handlers/group-deletions.ts'
import {groupApis} from './handlers/groups.ts'
import {alterReplicaLogDirs, describeLogDirs} from './handlers/log-dirs.ts'
import {metadata} from './handlers/metadata.ts'
import {listOffsets, offsetForLeaderEpoch} from './handlers/offsets.ts'
import {alterPartitionReassignments, createPartitions, listPartitionReassignments} from './handlers/partitions.ts'
import {produceApi} from './handlers/produce.ts'
import {describeQuorum} from './handlers/quorum.ts'
import {quotaApis} from './handlers/quotas.ts'
import {deleteRecords} from './handlers/records.ts'
import {saslApis} from './handlers/sasl.ts'
import {describeTopicPartitions} from './handlers/topic-partitions.ts'
import {createTopics, deleteTopics} from './handlers/topics.ts'
import {transactionReads} from './handlers/transaction-reads.ts'
import {txnOffsetCommit} from './handlers/transactional-offsets.ts'
import {transactionApis} from './handlers/transactions.ts'
import {Login} from './login.ts'
import {TransactionCoordinator} from './transactions/coordinator.ts'
import {Markers} from './transactions/markers.ts'
import {Verification} from './transactions/verification.ts'

const LOGIN_FAILED = 'its login failed'
/** The APIs that are allowed before authentication. */
const BEFORE_LOGIN: readonly number[] = [API_KEYS.ApiVersions, API_KEYS.SaslHandshake, API_KEYS.SaslAuthenticate]
/**
 * How many array elements one request may have: a frame full of empty strings would not fit into memory when decoded.
 */
const REQUEST_ITEMS_MAX = 200_000
/** KIP-511. */
const SOFTWARE_NAME = /^[A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?$/

/** The result of one request. With neither `bytes` nor `close`, there is no response (acks=0). */
export interface Reply {
  /** The complete response frame. */
  bytes?: Uint8Array
  /** The connection closes after this response, for this reason. */
  close?: string
}

/** Decodes requests by their API key, handles them, and encodes the responses. */
export class Dispatch {
  readonly #backend: Backend
  readonly #apis = new Map<number, Api>()

  constructor(backend: Backend, coordinator: GroupCoordinator, rules: CoordinatorRules = defaultCoordinatorRules) {
    this.#backend = backend
    const markers = new Markers(backend, coordinator)
    const transactions = new TransactionCoordinator(backend, markers, rules)
    const verification = new Verification(backend, transactions)
    const versions = api(ApiVersions.server, {
      respond: async (request, {version}) => {
        const {clientSoftwareName, clientSoftwareVersion} = request
        const named = SOFTWARE_NAME.test(clientSoftwareName) && SOFTWARE_NAME.test(clientSoftwareVersion)
        if (version >= 3 && !named) return {errorCode: KafkaError.INVALID_REQUEST}
        // KIP-1242: a client that mistakes this node for another one must bootstrap again.
        const meant =
          (request.clusterId === null || request.clusterId === backend.clusterId) &&
          (request.nodeId < 0 || request.nodeId === backend.node)
        return meant
          ? {apiKeys: this.#advertised(), ...featuresOf(version)}
          : {errorCode: KafkaError.REBOOTSTRAP_REQUIRED}
      },
    })
    const all = [
      versions,
      produceApi(verification),
      fetch,
      metadata,
      listOffsets,
      offsetForLeaderEpoch,
      createTopics,
      deleteTopics,
      deleteRecords,
      describeCluster,
      describeConfigs,
      alterConfigs,
      incrementalAlterConfigs,
      listConfigResources,
      describeLogDirs,
      alterReplicaLogDirs,
      describeTopicPartitions,
      updateFeatures,
      createPartitions,
      alterPartitionReassignments,
      listPartitionReassignments,
      electLeaders,
      describeQuorum,
      ...saslApis,
      ...credentialApis,
      ...aclApis,
      ...quotaApis,
      ...groupApis(coordinator, transactions),
      ...groupDeletions(coordinator),
      ...transactionApis(transactions, coordinator, markers),
      ...transactionReads(transactions),
      txnOffsetCommit(coordinator, verification),
    ]
    for (const one of all) this.#apis.set(one.key, one)
  }

  #advertised(): versionResponses.ApiVersionInit[] {
    return [...this.#apis.values()]
      .sort((a, b) => a.key - b.key)
      .map(a => ({apiKey: a.key, minVersion: a.advertisedFirst ?? a.first, maxVersion: a.last}))
  }

  /** For a new connection. */
  login(): Login {
    return new Login(this.#backend)
  }

  /**
   * Handles one frame (without its length). Throws a WireError on an invalid request, after which the connection is
   * unusable.
   */
  async handle(frame: Uint8Array, remote: string, login = this.login()): Promise<Reply> {
    if (login.isBare) {
      const {error, bytes} = await login.authenticate(frame)
      if (error !== KafkaError.NONE) return {close: LOGIN_FAILED}
      const w = new WireWriter(64)
      w.bytes(bytes ?? new Uint8Array(0), false)
      return {bytes: w.written()}
    }
    const r = new WireReader(frame, 0, {left: REQUEST_ITEMS_MAX})
    const key = r.int16()
    const version = r.int16()
    const correlationId = r.int32()
    const found = this.#apis.get(key)
    if (!found || version < found.first || version > found.last) {
      // KIP-511: clients understand this response whatever version they requested.
      if (key === API_KEYS.ApiVersions)
        return respond(correlationId, false, w =>
          ApiVersions.server.writeResponse(
            w,
            {errorCode: KafkaError.UNSUPPORTED_VERSION, apiKeys: this.#advertised()},
            0,
          ),
        )
      // As in Kafka, the connection closes without a response, which a client that ignores the advertised versions
      // could not read.
      return {close: `UNSUPPORTED_VERSION: API ${found ? `${found.name} ` : ''}${key} version ${version}`}
    }
    if (!BEFORE_LOGIN.includes(key)) {
      if (login.principal === undefined) return {close: `${found.name} before a login`}
      if (login.hasExpired) return {close: `${found.name} after its login has expired`}
    }
    const clientId = r.nullableString(false)
    const {principal = ''} = login
    const isGuarded = this.#backend.authorizes && !SUPER_USERS.includes(principal)
    const may = isGuarded ? permissionsOf(this.#backend, principal, remote) : undefined
    const isElsewhere = found.handledBy && found.handledBy(this.#backend) !== this.#backend.node
    // A forwarded request uses this node's own principal, so it must be authorized here.
    if (found.handledBy && isElsewhere && !wasForwarded(clientId) && (!may || may.cluster(OPERATION.DESCRIBE))) {
      const {handledBy} = found
      const body = frame.subarray(frame.length - r.left)
      const bytes = await forward(this.#backend, () => handledBy(this.#backend), {key, version, correlationId, body})
      if (bytes) return {bytes}
    }
    const flexible = version >= found.flexible
    if (flexible) r.tagged()
    let writeResponse: ResponseWriter
    try {
      writeResponse = await found.handle({version, correlationId, clientId, body: r, remote, login, may}, this.#backend)
    } catch (error) {
      if (error instanceof WireError) throw error
      this.#backend.io.log('ERROR', `${found.name} v${version} of ${remote} failed: ${messageOf(error)}`)
      throw error
    }
    if (writeResponse === CLOSE) return {close: `${found.name} without a response failed`}
    // The header of an ApiVersions response never has tagged fields, because its reader may not know them.
    const reply = writeResponse ? respond(correlationId, flexible && key !== API_KEYS.ApiVersions, writeResponse) : {}
    return login.failed ? {...reply, close: LOGIN_FAILED} : reply
  }
}

function respond(correlationId: number, tagged: boolean, body: (w: WireWriter) => void): Reply {
  const w = new WireWriter(shortLivedBytes(256))
  w.int32(0)
  w.int32(correlationId)
  if (tagged) w.tagged()
  body(w)
  const bytes = w.written()
  new DataView(bytes.buffer, bytes.byteOffset).setInt32(0, bytes.length - 4)
  return {bytes}
}
