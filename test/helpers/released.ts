import {mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {gunzipSync} from 'node:zlib'
import {extract} from 'tar-stream'
import {freePorts} from '../../src/cluster/supervisor/files/ports.ts'
import {projectRoot} from './chronik.ts'

/** A folder a released version: what its users have. */
export const released = join(projectRoot, 'test', 'fixtures', 'compat')
/** The folder of the last release, which alone has programs that follow its manual. */
export const programs = join(released, 'dd2cc732')

export async function unpack(archive: string, into: string): Promise<void> {
  const files = extract()
  files.end(gunzipSync(readFileSync(archive)))
  for await (const entry of files) {
    const path = join(into, entry.header.name)
    mkdirSync(entry.header.type === 'directory' ? path : dirname(path), {recursive: true})
    const chunks: Buffer[] = []
    for await (const chunk of entry) chunks.push(chunk as Buffer)
    if (entry.header.type === 'file') writeFileSync(path, Buffer.concat(chunks))
  }
}

/**
 * The ports that a cluster was made with may be somebody else's on this machine. Gives the address of its first node.
 */
export async function moveToFreePorts(clusterFile: string): Promise<string> {
  const cluster = JSON.parse(readFileSync(clusterFile, 'utf8'))
  const ports = await freePorts(cluster.nodes.length * 2)
  for (const node of cluster.nodes) [node.kafkaPort, node.raftPort] = ports.splice(0, 2)
  writeFileSync(clusterFile, JSON.stringify(cluster))
  return `127.0.0.1:${cluster.nodes[0].kafkaPort}`
}
