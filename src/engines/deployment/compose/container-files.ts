// Finds out what a container has at a path.
import {join, posix} from 'node:path'
import {Source} from '../source.ts'
import {fullyKnown, withBlanks, withPlaceholders} from '../variables.ts'
import {KEYS, refusedKey} from './keys.ts'
import {hostPath} from './long-form.ts'
import type {Mount, Service} from './service.ts'
import {at, mappingAt, textAt} from './tree.ts'

/** With neither field, no mount puts a file there. */
export interface Content {
  file?: Source
  /** The mount that may put a file there, and why its content is unknown. */
  unknown?: string
  /** The mount is above the file's directory, so it is probably there for the data. */
  isFarAbove?: boolean
}

/** Its own mounts, after those of `volumes_from`. Those of a container outside the project may be anywhere. */
export function mountsOf(service: Service, visited = new Set<Service>()): Mount[] {
  if (visited.has(service)) return []
  visited.add(service)
  const inherited = service.volumesFrom.flatMap(entry => {
    const other = service.project.services.find(({name}) => name === entry.split(':')[0])
    if (!other) return {type: 'volumes_from', source: entry, target: '/'}
    return mountsOf(other, visited)
      .filter(({type}) => type !== 'tmpfs' && type !== 'config' && type !== 'secret')
      .map(mount => (mount.source === undefined ? {...mount, type: 'volumes_from', source: entry} : mount))
  })
  return [...inherited, ...service.mounts]
}

/** The innermost mount that contains the path. */
export function mountAt(service: Service, path: string): Mount | undefined {
  return mountsOf(service)
    .filter(({target}) => isWithin(path, withBlanks(target)))
    .sort((a, b) => a.target.length - b.target.length)
    .at(-1)
}

/** The file of the host that is mounted at the path, whether or not it exists. */
export function hostFileAt(service: Service, path: string): string | undefined {
  const {model, files} = service.project
  const {type, source = '', target = ''} = mountAt(service, path) ?? {}
  const file = type === 'bind' ? join(source, posix.relative(target, path)) : textAt(model, `${type}s`, source, 'file')
  return file && files[0].locate(hostPath('.', file))
}

export function isWithin(path: string, dir: string): boolean {
  return dir.startsWith('/') && !/^\.\.(\/|$)/.test(posix.relative(dir, path))
}

/** `writers` are the services that may create the file before this one starts. */
export function contentAt(service: Service, path: string, writers: readonly Service[] = []): Content {
  const mount = mountAt(service, path)
  if (!mount || mount.type === 'tmpfs') return {}
  const below = posix.relative(withBlanks(mount.target), path)
  const isFarAbove = below.includes('/')
  if (mount.type === 'config' || mount.type === 'secret') return definedFile(service, mount)
  if (mount.type === 'volumes_from') return {unknown: `volumes_from ${mount.source}, whose content is not in the file`}
  if (mount.type !== 'bind' && mount.type !== 'volume') return {unknown: `a mount of type ${mount.type}`, isFarAbove}
  const writer = writers.find(other => writesTo(other, service, mount))
  const name = withPlaceholders(mount.source ?? mount.target)
  const shared = writer && {unknown: `${name}, to which ${writer.name} can write`, isFarAbove}
  if (mount.type === 'volume') return shared ?? {unknown: whyFilled(service, mount), isFarAbove}
  const [root] = service.project.files
  const dir = hostPath('.', mount.source ?? '')
  const file = join(isFarAbove ? withBlanks(dir) : fullyKnown(dir, `the mount at ${mount.target}`), below)
  if (root.has(file)) return {file: root.openOnce(file)}
  // A directory that is missing here may exist where the file is deployed.
  return shared ?? (isFarAbove || (below && root.hasDirectory(dir)) ? {} : {file: root.openOnce(file)})
}

function writesTo(other: Service, owner: Service, {type, source}: Mount): boolean {
  if (other.volumesFrom.some(entry => entry.split(':')[0] === owner.name && !entry.endsWith(':ro'))) return true
  const isSame = (mount: Mount): boolean =>
    mount.type === type && join(mount.source ?? '', '.') === join(source ?? '', '.')
  return source !== undefined && mountsOf(other).some(mount => isSame(mount) && !mount.isReadOnly)
}

/** A volume that Compose creates is empty, or has the files of the image. */
function whyFilled({project}: Service, {source}: Mount): string | undefined {
  if (source === undefined) return undefined
  const volume = at(project.model, 'volumes', source)
  if (volume === undefined) return `${withPlaceholders(source)}, which is neither a declared volume nor begins with ./`
  const key = ['external', 'driver_opts', 'driver'].find(
    one => !['false', 'local'].includes(`${at(volume, one) ?? false}`),
  )
  return key && `the volume ${source}, which has the key ${key}`
}

function definedFile({project}: Service, {type, source = ''}: Mount): Content {
  const [root] = project.files
  const definition = mappingAt(project.model, `${type}s`, source)
  const refused = refusedKey(definition, type === 'config' ? KEYS.config : KEYS.secret)
  if (refused) return {unknown: `the ${type} ${source} with ${refused}`}
  const file = textAt(definition, 'file')
  const variable = textAt(definition, 'environment')
  if (file !== undefined) return {file: root.openOnce(hostPath('.', fullyKnown(file, `${type}s.${source}.file`)))}
  const content = textAt(definition, 'content') ?? (variable && project.variables[variable])
  if (content !== undefined)
    return {file: new Source({path: `${type}s.${source}`, bytes: Buffer.from(withPlaceholders(content))}, root.env)}
  const why = variable ? `whose variable ${variable} has no value` : 'which is external or not defined'
  return {unknown: `the ${type} ${source}, ${why}`}
}
