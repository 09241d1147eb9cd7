import type {NodeConfig} from '../../base/contracts/node-config.ts'
import type {Address, EngineNode} from '../api.ts'

const plain = ({host, port}: Address): {host: string; port: number} => ({host, port})

export function peersOf({peers, sockets}: EngineNode): NodeConfig['peers'] {
  return peers.map(({number, advertise, directoryId}) => ({
    node: number,
    raft: number in sockets.peers ? {path: sockets.peers[number]} : plain(advertise.peer),
    kafka: plain(advertise.client),
    directoryId,
  }))
}

/** The text of the file that is the program's argument. */
export function configOf(node: EngineNode): string {
  const {advertise, sockets} = node
  const config: NodeConfig = {
    formatVersion: 1,
    clusterId: node.clusterId,
    node: node.number,
    dataDir: node.dir,
    // The list of members has the id that the supervisor expects, which differs from that of a wiped disk.
    directoryId: node.members.find(({number}) => number === node.number)?.directoryId,
    unsyncedDir: node.unsyncedDir,
    kafka: plain(advertise.client),
    kafkaListen: sockets.client === undefined ? undefined : {path: sockets.client},
    raft: plain(advertise.peer),
    secret: node.secret,
    security: node.security,
    controlPath: sockets.control,
    peers: peersOf(node),
    ...node.firstMembers,
    readyFd: 3,
    dieAt: node.crashAt,
    exitOnStdinEnd: true,
    settings: node.settings,
  }
  return JSON.stringify(config)
}
