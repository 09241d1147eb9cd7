import {fileURLToPath} from 'node:url'
import {shellWord} from '../../../../../src/base/shell-word.ts'

const STORE = fileURLToPath(new URL('../../../../fixtures/adapters/group-commit.mjs', import.meta.url))

export const storeWith = (mistake: string, description: string) => ({
  adapter: `${shellWord(process.execPath)} ${shellWord(STORE)} ${mistake} ${description}`,
})
