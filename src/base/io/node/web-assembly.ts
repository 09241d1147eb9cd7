import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {once} from '../../once.ts'
import {packageRoot} from '../../package-root.ts'

/** Node.js has it, but its types are part of the DOM's. */
declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object
  Instance: new (module: object, imports: object) => {exports: unknown}
}

/** Returns a function that creates instances of a module in `native`. The first call compiles the module. */
export function nativeModule<Exports>(path: string): (imports?: object) => Exports {
  const compiled = once(() => new WebAssembly.Module(readFileSync(join(packageRoot(), 'native', path))))
  return (imports = {}) => new WebAssembly.Instance(compiled(), imports).exports as Exports
}
