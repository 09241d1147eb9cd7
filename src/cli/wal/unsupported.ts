import {relative} from 'node:path'
import {ChronikError, EXIT, UsageError} from '../../base/errors.ts'
import {fileTreeOf} from '../../base/io/node/file-tree.ts'
import {linkedFiles} from '../../base/io/node/linked-files.ts'
import {findOtherFormat} from '../../engines/wal/other-formats.ts'
import {sanitise} from '../render/sanitise.ts'
import type {Target} from './targets.ts'

const SUPPORTED =
  'chronik reads the files of Apache Kafka, NATS JetStream, etcd, RabbitMQ, hashicorp/raft, ' +
  'its embedded broker and chronik-server. ' +
  'For other formats, pass an engine file with a `disk` function to --engine.'

/** The error for a path that has no file in a supported format. It makes no statement about the health of the files. */
export function unsupported({name, path}: Target): ChronikError {
  const isDirectory = linkedFiles.stat(path)?.kind === 'directory'
  // An unreadable file may be the only file that shows the format, so the message names such a file.
  const [hidden] = isDirectory ? fileTreeOf(path).unreadable : []
  const note = hidden ? ` ${hidden.path} cannot be read: ${hidden.why}.` : ''
  if (isDirectory && linkedFiles.list(path).length === 0) return new UsageError(`${sanitise(name)} is empty.`)
  const other = findOtherFormat(linkedFiles, path)
  const found = other ? ` (${isDirectory ? `${relative(path, other.path)}: ` : ''}${other.format})` : ''
  const message = sanitise(`${name} has an unsupported format${found}, and was not checked.${note} ${SUPPORTED}`)
  return new ChronikError('CHRONIK_USAGE', EXIT.usage, message, {reason: 'unsupported-format'})
}
