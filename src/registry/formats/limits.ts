/** The limits of schemas and of decoded messages. */

/** One schema as it is sent. It must fit into one message of the topic, even where JSON escapes much of it. */
export const MAX_SCHEMA_BYTES = 512 * 1024;
/** The nesting of a schema's text, and of a decoded value. */
export const MAX_DEPTH = 100;
/** The numbers, texts, lists and objects in one decoded message. A few bytes can announce any number of empty ones. */
export const MAX_DECODED_VALUES = 1_000_000;
/** The pairs of types that one question of compatibility may compare before it counts as undecidable. */
export const MAX_COMPARISONS = 200_000;
