import {join} from 'node:path'
import {packageRoot} from '../../base/package-root.ts'

export function tracerPath(): string {
  return join(packageRoot(), 'native', `tracer-${process.arch}`)
}
