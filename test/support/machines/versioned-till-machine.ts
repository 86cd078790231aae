/** A version of the till as a module. `?v2` in its URL selects the second. */
import { v1, v2 } from './till.ts';

export default new URL(import.meta.url).searchParams.has('v2') ? v2 : v1;
