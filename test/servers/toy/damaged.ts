import {toy} from './toy.ts'

// The mock keeps one copy of each record and skips lines that it cannot parse, so damage loses records silently.
export default toy('sound', ['log'])
