// A process decides once how it spells `chronik` in the commands that it prints. Without this, the texts in a shared
// worker would depend on which test came first, and on whether npm or npx has started Vitest.
import {vi} from 'vitest'
import {withInvocation} from '../../src/cli/invocation.ts'

const script = process.argv[1]
process.argv[1] = 'chronik'
vi.stubEnv('npm_command', undefined)
withInvocation('chronik help')
vi.unstubAllEnvs()
process.argv[1] = script
