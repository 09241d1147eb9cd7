import type {SourceFrame} from '../../base/contracts/source-lines.ts'

/** File names that many packages have. A frame in such a file is shown with the name of its package. */
const COMMON_FILE = /^((src|lib|dist)\/)?(index|lib|mod|main|utils?)\.\w+$/

/** `store.go:88 in save` */
export function frameText({function: name, file, line, package: owner}: SourceFrame): string {
  if (file === undefined) return name
  const isOfAnyPackage = owner?.version !== undefined && COMMON_FILE.test(file)
  return `${file}${line === undefined ? '' : `:${line}`} in ${name}${isOfAnyPackage ? ` (${owner.name})` : ''}`
}
