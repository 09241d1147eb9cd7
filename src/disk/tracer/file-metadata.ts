// Extended attributes, sockets and named pipes. Node.js has no calls for them, so the tracer acts (native/metadata.h).
import {execFileSync} from 'node:child_process'
import {existsSync} from 'node:fs'
import {encodeName} from '../../base/io/node/file-names.ts'
import {tracerPath} from './tracer-path.ts'

export interface FileMetadata {
  path: string
  /** With the type of a socket or named pipe, which is created if it is missing. */
  mode: number
  /** The block that native/attributes.h describes. */
  attributes?: Uint8Array
}

/** Undefined for a file without any, and on a machine for which there is no tracer. */
export function readAttributes(paths: readonly string[]): Array<Uint8Array | undefined> {
  if (paths.length === 0 || process.platform !== 'linux' || !existsSync(tracerPath())) return []
  const output = run(
    '--print-attributes',
    paths.map(path => ({path, mode: 0})),
  )
  let end = 0
  return paths.map(() => {
    const start = end + 4
    end = start + output.readUInt32LE(end)
    return end > start ? output.subarray(start, end) : undefined
  })
}

/** Also removes the attributes that a file should not have. No path may be a symbolic link. */
export function restoreMetadata(files: readonly FileMetadata[]): void {
  if (files.length > 0) run('--restore-metadata', files)
}

function run(flag: string, files: readonly FileMetadata[]): Buffer {
  const parts = files.flatMap(({path, mode, attributes = new Uint8Array()}) => {
    const head = Buffer.alloc(8)
    head.writeUInt32LE(mode, 0)
    head.writeUInt32LE(attributes.length, 4)
    return [head, encodeName(`${path}\0`), attributes]
  })
  return execFileSync(tracerPath(), [flag], {input: Buffer.concat(parts), stdio: 'pipe', maxBuffer: Infinity})
}
