// An adapter for lowdb, with its asynchronous JSON file.
import {createInterface} from 'node:readline'
import {JSONFilePreset} from 'lowdb/node'

let db

/**
 * @param {string[]} request
 * @returns {Promise<string>} The response.
 */
async function handle([name, ...args]) {
  switch (name) {
    case 'describe':
      return 'ok kv durable'
    case 'open':
      db = await JSONFilePreset(`${args[0]}/db.json`, {})
      return 'ok'
    // lowdb keeps no file open.
    case 'close':
      return 'ok'
    case 'put':
      db.data[args[0]] = args[1]
      await db.write()
      return 'ok'
    case 'get':
      return Object.hasOwn(db.data, args[0]) ? `ok ${db.data[args[0]]}` : 'ok'
    default:
      return 'unsupported'
  }
}

for await (const line of createInterface({input: process.stdin}))
  console.log(await handle(line.split(' ')).catch(error => `error ${String(error).replaceAll('\n', ' ')}`))
