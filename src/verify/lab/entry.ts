// What a lab gets when it imports `chronik/lab`: the API, and helpers that are written against it.

export {judgeClients, startWithCrowd} from './background.ts'
export * from './api.ts'
