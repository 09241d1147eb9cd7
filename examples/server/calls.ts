// chronik verify restart --engine examples/server/calls.ts
import {defineEngine} from 'chronik/engine'
import store from './engine.ts'

const KEYS = ['a', 'b', 'c']

export default defineEngine({
  ...store,
  generatedCalls: () => ({
    connect: async node => `http://${node.listen.client}`,
    calls: [
      {
        name: 'put',
        arguments: {properties: {key: {enum: KEYS}, value: {enum: ['1', '2', '']}}, required: ['key', 'value']},
        async make(url, {key, value}, {name, signal}) {
          const response = await fetch(`${url}/${name}${key}`, {method: 'PUT', body: value, signal})
          return response.ok ? undefined : {refused: response.statusText}
        },
      },
    ],
    async state(url, {name}, {signal}) {
      const read = async (key: string) => {
        const response = await fetch(`${url}/${name}${key}`, {signal})
        return [key, `${response.status} ${await response.text()}`]
      }
      return Object.fromEntries(await Promise.all(KEYS.map(read)))
    },
  }),
})
