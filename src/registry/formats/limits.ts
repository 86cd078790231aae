/** The limits of schemas and of decoded messages. */

/** One schema as it is sent. It must fit into one message of the topic, even where JSON escapes much of it. */
export const MAX_SCHEMA_BYTES = 512 * 1024;
/** The nesting of a schema's text, and of a decoded value. */
export const MAX_DEPTH = 100;
/** The numbers, texts, lists and objects in one decoded message. A few bytes can announce any number of empty ones. */
export const MAX_DECODED_VALUES = 1_000_000;
/** The pairs of types that one question of compatibility may compare before it counts as undecidable. */
export const MAX_COMPARISONS = 200_000;
/**
 * The fields and reserved entries of one Protobuf message. The time of protobufjs grows with their square, so the squares
 * of all messages of a file must not add up to more than the square of this number.
 */
export const MAX_PROTOBUF_FIELDS = 3_000;
/** The characters of a Protobuf file in the registry's layout, whose indentation can multiply its size. */
export const MAX_PROTOBUF_TEXT_LENGTH = 4 * MAX_SCHEMA_BYTES;
/** The characters of a Protobuf name with its package. The normalized text repeats it for each field of that type. */
export const MAX_PROTOBUF_NAME_LENGTH = 500;
/** The schemas that one schema reaches through references, and their texts together. */
export const MAX_REFERENCES = 500;
export const MAX_REFERRED_BYTES = 4 * 1024 * 1024;
