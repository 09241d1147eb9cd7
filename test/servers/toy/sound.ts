import {toy} from './toy.ts'

export default toy('sound')
