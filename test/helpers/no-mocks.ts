// For workers that several files share. A replaced module would stay replaced for the later files.
import {vi} from 'vitest'

function refuse(): never {
  throw new Error(
    'A file that replaces modules needs its own worker: name it NAME.mocks.test.ts or NAME.mocks.e2e.test.ts.',
  )
}

Object.assign(vi, {mock: refuse, doMock: refuse, resetModules: refuse})
