// What `go version -m` prints.
import type {Elf} from './elf.ts'

const MAGIC = '\xff Go buildinf:'
const BYTES_MAX = 1024 * 1024

export interface GoModule {
  path: string
  version?: string
}

export interface GoBuildInfo {
  /** The import path of the package `main`. */
  mainPackage?: string
  modules: GoModule[]
}

export function goBuildInfoOf(elf: Elf): GoBuildInfo {
  const section = elf.section('.go.buildinfo')
  const text = section ? elf.read(section.offset, Math.min(section.size, BYTES_MAX)).toString('latin1') : ''
  if (!text.startsWith(MAGIC)) return {modules: []}
  // Binary fields precede the first line.
  const rows = text.slice(Math.max(0, text.indexOf('path\t'))).split('\n')
  const setting = (name: string): string | undefined =>
    rows.find(row => row.startsWith(`build\t${name}=`))?.split('=')[1]
  const revision = setting('vcs.revision')?.slice(0, 12)
  const checkout = revision && (setting('vcs.modified') === 'true' ? `${revision}+dirty` : revision)
  const info: GoBuildInfo = {modules: []}
  for (const [kind, path, given] of rows.map(row => row.split('\t'))) {
    const version = given?.startsWith('v') ? given : undefined
    if (!path) continue
    if (kind === 'path') info.mainPackage = path
    else if (kind === 'mod') info.modules.push({path, version: version ?? checkout})
    else if (kind === 'dep') info.modules.push({path, version})
    else if (kind === '=>') replaceLast(info.modules, path, version)
  }
  return info
}

/** The version of a fork is none of the module that it replaces, and a directory has no version. */
function replaceLast(modules: GoModule[], path: string, version: string | undefined): void {
  const module = modules.at(-1)
  if (module) module.version = version && (path === module.path ? version : `${path}@${version}`)
}
