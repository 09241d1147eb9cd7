import {UsageError} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {isHost} from '../../engines/attached/command.ts'
import type {BootstrapAddress} from '../../engines/attached/discover.ts'

const ADDRESS = /^(?:(\d{1,9})@)?(?:[\w.-]+:\/\/)?(?:([^:[\]]*)|\[([0-9A-Fa-f:]+)\]):(\d{1,5})\/?$/
/** A listener on all interfaces is reached on this machine. */
const WILDCARDS = ['', '0.0.0.0', '::']

/** A list as in `bootstrap.servers` or `listeners`: `h1:9092, SSL://[::1]:9093`. `3@h3:9092` names its broker. */
export function parseAddresses(list: string): BootstrapAddress[] {
  return (list.match(/[^\s,]+/g) ?? ['']).map(text => {
    const [, id, bare, bracketed, digits] = ADDRESS.exec(text) ?? []
    const named = bare ?? bracketed ?? ''
    const host = WILDCARDS.includes(named) ? 'localhost' : named
    const port = Number(digits)
    if (!isHost(host) || !(port >= 1 && port <= 65_535)) {
      const shown = oneLine(text.replace(/[^/]*:[^/]*@/, '…@')).slice(0, 80)
      throw new UsageError(`--bootstrap-server ${shown}: expected HOST:PORT[,HOST:PORT...]`)
    }
    return id === undefined ? {host, port} : {host, port, broker: Number(id)}
  })
}
