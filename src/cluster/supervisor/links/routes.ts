// The supervisor's side of native/routes.h: where a node's connections to the bound ports of other nodes are sent.
import {readdirSync, renameSync, rmSync, writeFileSync} from 'node:fs'
import {basename, dirname, join} from 'node:path'
import type {NodeId} from '../../../base/ids.ts'

const ROUTE_BYTES = 6
const INTERCEPTED = /^127\.([46])\.0\.(\d+)$/

export interface Route {
  node: NodeId
  /** The port that the node binds. */
  port: number
  proxyPort: number
}

/** Running nodes see the new routes at their next connection. */
export function writeRoutes(file: string, routes: readonly Route[]): void {
  const bytes = Buffer.alloc(ROUTE_BYTES * routes.length)
  for (const [i, {node, port, proxyPort}] of routes.entries())
    for (const [field, value] of [node, port, proxyPort].entries())
      bytes.writeUInt16BE(value, ROUTE_BYTES * i + 2 * field)
  writeFileSync(`${file}.tmp`, bytes, {mode: 0o600})
  renameSync(`${file}.tmp`, file)
}

/** A connect of a node that could not be redirected, to a bound port of another. */
export interface DirectConnect {
  from: NodeId
  port: number
}

export function directConnects(routesFile: string): DirectConnect[] {
  return notesOf(routesFile).map(name => {
    const [from, port] = name.split('.').slice(-2).map(Number)
    return {from, port}
  })
}

/** For a new start of the cluster, whose program may have changed. */
export function forgetDirectConnects(routesFile: string): void {
  for (const name of notesOf(routesFile)) rmSync(join(dirname(routesFile), name), {force: true})
}

function notesOf(routesFile: string): string[] {
  return readdirSync(dirname(routesFile)).filter(name => name.startsWith(`${basename(routesFile)}.direct.`))
}

/** The hosts at which the intercepted connections of a node arrive. */
export function interceptedHosts(from: NodeId): string[] {
  return [`127.4.0.${from}`, `127.6.0.${from}`]
}

/** The origin of a connection that has arrived at this host. `isIpv6`: it was made to ::1. */
export function interceptedAt(host: string | undefined): {from: NodeId; isIpv6: boolean} | undefined {
  const match = INTERCEPTED.exec(host ?? '')
  return match ? {from: Number(match[2]), isIpv6: match[1] === '6'} : undefined
}
