/**
 * A key of the brokers' options that only drop-ins set, for images before Kafka 4. The symbol is registered, since the
 * command and the library are separate bundles.
 */
export const SKIPS_NONCE_CHECK = Symbol.for('conclave.skipsNonceCheck');
