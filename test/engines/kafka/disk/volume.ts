import {cpSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync} from 'node:fs'
import {basename, join, relative} from 'node:path'
import {nodeFiles} from '../../../../src/base/io/node/read-only-files.ts'
import type {ReadOnlyFiles} from '../../../../src/base/io/ports.ts'
import {METADATA_LOG} from '../../../../src/engines/kafka/disk/names.ts'
import type {KafkaFinding} from '../../../../src/engines/kafka/disk/verify/findings.ts'
import {verifyKafka} from '../../../../src/engines/kafka/disk/verify/index.ts'
import {findFolders} from '../../../../src/engines/kafka/disk/volume.ts'

export const fileName = (offset: number, extension = 'log'): string =>
  `${String(offset).padStart(20, '0')}.${extension}`
export const orders = (offset: number, extension = 'log'): string => `orders-0/${fileName(offset, extension)}`

export async function findingsIn(
  dir: string,
  files: ReadOnlyFiles = nodeFiles,
): Promise<Array<KafkaFinding & {file: string}>> {
  const checks = (await verifyKafka(files, findFolders(files, dir))).flatMap(result => result.files)
  return checks.flatMap(({entry, findings}) => findings.map(finding => ({file: relative(dir, entry.path), ...finding})))
}

/** A copy of a log directory that a test can damage. Methods that change a file return its relative path. */
export class Volume {
  readonly dir: string

  /** Without `original`, `dir` is such a copy already. */
  constructor(original: string | undefined, dir: string) {
    this.dir = dir
    if (original) cpSync(original, dir, {recursive: true})
  }

  path(file: string): string {
    return join(this.dir, file)
  }

  /** The files of the metadata log with this extension, oldest first. */
  metadata(extension: string): string[] {
    const names = readdirSync(this.path(METADATA_LOG)).filter(name => name.endsWith(`.${extension}`))
    return names.sort().map(name => `${METADATA_LOG}/${name}`)
  }

  read(file: string): Buffer {
    return readFileSync(this.path(file))
  }

  write(file: string, content: string | Uint8Array): string {
    // Kafka makes snapshots read-only.
    writeFileSync(this.path(this.remove(file)), content)
    return file
  }

  replace(file: string, pattern: RegExp, text: string): string {
    return this.write(file, this.read(file).toString().replace(pattern, text))
  }

  /** A negative position counts from the end. */
  flip(file: string, at: number, mask = 1): string {
    const bytes = this.read(file)
    bytes[at < 0 ? bytes.length + at : at] ^= mask
    return this.write(file, bytes)
  }

  cut(file: string, bytes: number): string {
    return this.write(file, this.read(file).subarray(0, -bytes))
  }

  appendZeros(file: string, bytes: number): string {
    return this.write(file, Buffer.concat([this.read(file), Buffer.alloc(bytes)]))
  }

  rename(file: string, to: string): string {
    renameSync(this.path(file), this.path(to))
    return to
  }

  remove(file: string): string {
    rmSync(this.path(file), {recursive: true, force: true})
    return file
  }

  removeSegment(file: string): this {
    for (const extension of ['log', 'index', 'timeindex']) this.remove(file.replace(/log$/, extension))
    return this
  }

  /** Makes it the directory of a broker that crashed with `orders-0` flushed up to this offset. */
  crash(recoveryPoint: number): this {
    this.remove('.kafka_cleanshutdown')
    this.replace('recovery-point-offset-checkpoint', /orders 0 \d+/, `orders 0 ${recoveryPoint}`)
    return this
  }
}

/** Files of one kind share their damage cases. Those of the metadata log are kinds of their own. */
export function kindOf(file: string): string {
  const name = basename(file).replace(/\d+/g, '#')
  return file.startsWith(METADATA_LOG) ? `metadata ${name}` : name
}
