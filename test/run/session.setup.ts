import {afterEach, beforeEach} from 'vitest'
import {Home} from '../helpers/chronik.ts'

export let home: Home
beforeEach(() => {
  home = new Home()
})
afterEach(() => home.remove())

export async function json<T>(...args: string[]): Promise<T> {
  return JSON.parse((await home.run([...args, '--json'])).stdout)
}

export async function nodeStates(...flags: string[]): Promise<string[]> {
  return (await json<{nodes: Array<{state: string}>}>('status', ...flags)).nodes.map(({state}) => state)
}
