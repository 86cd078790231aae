/** The options of a schema registry, with their defaults and checks. */
import { invalid } from '../../../base/errors/errors.ts';
import { refuseUnknown } from '../../../base/input/known-names.ts';
import { integer } from '../../../consensus/client/start-options.ts';
import { MAX_PORT } from './listener-options.ts';
import { isObject } from '../../../base/input/objects.ts';

export interface SchemaRegistryOptions {
  /** Default: 127.0.0.1. Anyone who can reach another address may read, change and delete all schemas. */
  host?: string;
  /** Default: any free port. */
  port?: number;
  /**
   * A folder whose .avsc, .proto and JSON Schema files are registered at the start, and restored by each reset.
   * `orders-value.avsc` becomes the subject `orders-value`. Without `-value` or `-key`, the subject is the Avro name or
   * the path.
   */
  schemas?: string | undefined;
  /**
   * With false, the registry accepts what older registries did, such as an Avro default of the wrong type. Default:
   * true.
   */
  validateNewSchemas?: boolean;
}

export function registryOptions(given: unknown, brokerCount: number): Required<SchemaRegistryOptions> {
  const options = given === true ? {} : given;
  if (!isObject(options)) throw invalid('schemaRegistry must be true, or { host, port, schemas, validateNewSchemas }.');
  refuseUnknown(options, ['host', 'port', 'schemas', 'validateNewSchemas'], 'schemaRegistry option');
  if (brokerCount === 0) throw invalid('The schema registry keeps its schemas in a topic, so it needs brokers.');
  const { host = '127.0.0.1', port, schemas, validateNewSchemas = true } = options;
  if (typeof host !== 'string' || host === '') throw invalid('schemaRegistry.host must be a host name or an address.');
  if (schemas !== undefined && (typeof schemas !== 'string' || schemas === ''))
    throw invalid('schemaRegistry.schemas must be the path of a folder.');
  if (typeof validateNewSchemas !== 'boolean')
    throw invalid('schemaRegistry.validateNewSchemas must be true or false.');
  return {
    host: host.replace(/^\[(.*)\]$/, '$1'),
    port: integer(port, 'schemaRegistry: port', 0, [0, MAX_PORT]),
    schemas,
    validateNewSchemas,
  };
}
