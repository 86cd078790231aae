/** An internal option of a typed client, which then asks at once which commands exist, and not at its first call. */

/** The symbol is registered, since the service and the library may each load a copy of this file. */
export const DESCRIBES_EARLY = Symbol.for('conclave.describesEarly');
