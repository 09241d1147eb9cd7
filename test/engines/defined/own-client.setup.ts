import {join} from 'node:path'
import {afterAll, beforeAll} from 'vitest'
import {Home, projectRoot} from '../../helpers/chronik.ts'

export const [ENGINE, LAB] = ['engine.ts', 'lab.ts'].map(file => join(projectRoot, 'test/servers/http-log', file))
export const inMode = (mode: string) => ({env: {HTTP_LOG_MODE: mode}})
export let home: Home
beforeAll(() => {
  home = new Home()
})
afterAll(() => home.remove())
