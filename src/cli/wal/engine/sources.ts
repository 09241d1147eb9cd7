import {basename, join} from 'node:path'
import {UsageError} from '../../../base/errors.ts'
import type {GroupName, NodeId} from '../../../base/ids.ts'
import {hardStateWords} from '../../../checks/words.ts'
import {folderIn} from '../../../engines/decoded-disk.ts'
import {DATA} from '../../../engines/defined/node.ts'
import type {DecodedHardState, DecodedLog, DiskReader} from '../../../engines/disk-reader.ts'
import {noLog, type Target} from '../targets.ts'

/** A node or a path, with the reader of its files. */
export class Disk {
  readonly name: string
  readonly node: NodeId | undefined
  readonly #path: string
  readonly #reader: DiskReader

  constructor({name, node, path}: Target, reader: DiskReader) {
    this.name = name
    this.node = node
    this.#path = path
    this.#reader = reader
  }

  /** Reads the files again: all logs, or the one that is named. */
  logs(group?: GroupName): DecodedLog[] {
    return this.node === undefined ? this.#reader.logsAt(this.#path, group) : this.#reader.logsOfNode(this.#path, group)
  }

  /** Without `--topic`, a node stands for its metadata log, and a path for everything in it. */
  selected(group: GroupName | undefined): DecodedLog[] {
    return this.logs(group).slice(0, this.node === undefined ? undefined : 1)
  }

  /** The file that was named, or the directory with the broker's own files. */
  get dataPath(): string {
    return join(this.#path, this.node === undefined ? folderIn(this.#path) : DATA)
  }

  pathOf(file: string): string {
    return join(this.#path, file)
  }

  /** The path may be the file itself. */
  nameOf(file: string): string {
    return file || basename(this.#path)
  }
}

/** The disks that hold a log. Throws if none does. */
export function holding(disks: readonly Disk[], group: GroupName | undefined): readonly Disk[] {
  const found = group === undefined ? disks : disks.filter(disk => disk.logs(group).length > 0)
  if (found.length === 0) throw noLog(disks[0].name, group)
  return found
}

export function storedText(state: DecodedHardState): string {
  return hardStateWords({...state, vote: state.voteId ?? state.vote})
}

export function notAvailable(flag: string): UsageError {
  return new UsageError(`--${flag} is not available for files that an engine's own reader decodes.`)
}
