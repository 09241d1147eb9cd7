import type {NodeId} from '../../../base/ids.ts'
import type {Disk} from '../../../base/io/ports.ts'
import type {MetadataCommand} from '../../../protocol/wal/metadata-command.ts'
import type {Applied, MetadataImage} from './image.ts'

/** Decisions about metadata that a planted bug may replace. */
export interface MetadataRules {
  apply(image: MetadataImage, command: MetadataCommand, node: NodeId): Applied
  /** May a node register with this directory, when another one (or none) is known? */
  mayRegister(known: string | undefined, directoryId: string): boolean
  /**
   * Called once per process with the topic directories that the first image does not know; undefined: they stay, and
   * are not opened.
   */
  unknownTopics: ((disk: Disk, dirs: readonly string[]) => Promise<void>) | undefined
}

export const defaultMetadataRules: MetadataRules = {
  apply: (image, command) => image.apply(command),
  mayRegister: (known, directoryId) => known === undefined || known === directoryId,
  unknownTopics: undefined,
}
