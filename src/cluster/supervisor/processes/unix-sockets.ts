// The Unix sockets of some processes, and what each is connected to. Linux only.
import {existsSync} from 'node:fs'
import {execa} from 'execa'
import {filesOfProcess} from '../../../base/io/node/files-of-process.ts'
import {kernelText} from '../../../base/io/node/kernel-text.ts'
import {tracerPath} from '../../../disk/tracer/tracer-path.ts'

/** A row of /proc/net/unix: the flags, the type, the inode and the name. */
const ROW = /^\S+: \w+ \w+ (\w+) (\w+) \w+ +(\d+)(?: (.*))?$/gm
const DATAGRAM = 2
const PEERS_MS = 10_000

export interface UnixSocket<Owner> {
  owner: Owner
  /** A path, or an abstract name after `@`. An accepted socket has the name of its listener. */
  name?: string
  /** `datagram`: it is not connected, so it can send to any name. */
  kind: 'listener' | 'datagram' | 'other'
  /** The owner of the socket that it is connected to. */
  peer?: Owner
}

/** `owners`: by pid. Empty if none of their sockets has a name, because only related processes share the others. */
export async function unixSockets<Owner>(owners: ReadonlyMap<number, Owner>): Promise<Array<UnixSocket<Owner>>> {
  if (process.platform !== 'linux') return []
  const files = new Map([...owners].flatMap(([pid, owner]) => filesOfProcess(pid).map(file => [file, owner] as const)))
  const ownerOf = (inode: string | undefined): Owner | undefined => files.get(`socket:[${inode}]`)
  const rows = [...kernelText('/proc/net/unix').matchAll(ROW)].flatMap(([, flags, type, inode, name]) => {
    const owner = ownerOf(inode)
    return owner === undefined ? [] : {owner, inode, name, listens: Number(flags) !== 0, type: Number(type)}
  })
  if (!rows.some(({name}) => name)) return []
  const peers = await peersByInode()
  return rows.map(({owner, inode, name, listens, type}) => {
    const kind = listens ? 'listener' : type === DATAGRAM && !peers.has(inode) ? 'datagram' : 'other'
    // Node.js pads an abstract name with zero bytes.
    return {owner, name: name?.replace(/(?<=.)@+$/, ''), kind, peer: ownerOf(peers.get(inode))}
  })
}

/** Only netlink says that, so the tracer asks (native/unix-peers.h). Empty where it cannot. */
async function peersByInode(): Promise<Map<string, string>> {
  if (!existsSync(tracerPath())) return new Map()
  const options = {stdin: 'ignore', lines: true, reject: false, timeout: PEERS_MS, extendEnv: false} as const
  const {stdout = []} = await execa(tracerPath(), ['--print-unix-peers'], options)
  return new Map(stdout.map(line => line.split(' ') as [string, string]))
}
