/** The limits of schemas and of decoded messages. */

/** One schema as it is sent. Its stored form must also fit into one message of the topic. */
export const MAX_SCHEMA_BYTES = 2 * 1024 * 1024;
/** The nesting of a schema's text, and of a decoded value. */
export const MAX_DEPTH = 100;
/**
 * The limit on numbers, strings, arrays and objects in one decoded message. A few bytes can declare any number of empty
 * ones.
 */
export const MAX_DECODED_VALUES = 1_000_000;
/** The number of type pairs that one compatibility check may compare before it counts as undecidable. */
export const MAX_COMPARISONS = 200_000;
/** The characters of a Protobuf file in the registry's layout, whose indentation can multiply its size. */
export const MAX_PROTOBUF_TEXT_LENGTH = 2 * 1024 * 1024;
/** The characters of a Protobuf name with its package. The normalized text repeats it for each field of that type. */
export const MAX_PROTOBUF_NAME_LENGTH = 500;
/** The schemas that one schema reaches through references, and their texts together. */
export const MAX_REFERENCES = 500;
export const MAX_REFERRED_BYTES = 4 * 1024 * 1024;
/** The time for work that runs the patterns of a JSON Schema. A short pattern can take years on a short text. */
export const MAX_PATTERN_TIME_MS = 2_000;
/** The nesting of comparisons between two JSON Schemas. Through `$ref`, it can exceed that of their texts. */
export const MAX_COMPARISON_DEPTH = 400;
/** The characters of an `$id` or a `$ref` without its fragment, once it is resolved against the ids around it. */
export const MAX_URL_LENGTH = 2_000;
/**
 * The characters of one name in the path of a subschema. Paths appear in messages, which a huge name must not inflate.
 */
export const MAX_STEP_LENGTH = 200;
/** The maximum number of reasons reported for two incompatible JSON Schemas. */
export const MAX_FINDINGS = 20;
