/** The two registry clients for Node, for `registry.test.ts`: `kafkajs|confluent SCHEMAS SERVERS URL`. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';

const [library, schemasFile, servers, url] = process.argv.slice(2);
// The libraries are installed in the working folder.
const require = createRequire(`${process.cwd()}/`);
const { Kafka, logLevel } = require('kafkajs');
const schemas = JSON.parse(readFileSync(schemasFile, 'utf8'));
const textOf = (schema) => (typeof schema === 'string' ? schema : JSON.stringify(schema));
const referencesTo = (format, version) => {
  const name = schemas[format].reference;
  return [{ name, subject: name, version }];
};

function kafkajsCodec(type) {
  const registry = new (require('@kafkajs/confluent-schema-registry').SchemaRegistry)({ host: url });
  const { money, order, reference } = schemas[type];
  return {
    async encode(topic, value) {
      const { version } = await registry.register({ type, schema: textOf(money) }, { subject: reference });
      const schema = { type, schema: textOf(order), references: referencesTo(type, version) };
      return registry.encode((await registry.register(schema, { subject: `${topic}-value` })).id, value);
    },
    decode: (_, bytes) => registry.decode(bytes),
  };
}

function confluentCodec(format) {
  const confluent = require('@confluentinc/schemaregistry');
  const client = new confluent.SchemaRegistryClient({ baseURLs: [url] });
  const name = { AVRO: 'Avro', JSON: 'Json', PROTOBUF: 'Protobuf' }[format];
  const make = (kind, options) => new confluent[`${name}${kind}`](client, confluent.SerdeType.VALUE, options);
  const { money, order, reference, descriptors } = schemas[format];
  const deserializer = make('Deserializer', {});
  async function encodeProtobuf(topic, value) {
    const { create, createFileRegistry, fromJson } = require('@bufbuild/protobuf');
    const files = createFileRegistry(fromJson(require('@bufbuild/protobuf/wkt').FileDescriptorSetSchema, descriptors));
    const serializer = make('Serializer', { autoRegisterSchemas: true });
    serializer.registry.add(files.getMessage('shop.Order'));
    return serializer.serialize(topic, create(files.getMessage('shop.Order'), value));
  }
  async function encode(topic, value) {
    const { version } = await client.registerFullResponse(reference, { schemaType: format, schema: textOf(money) });
    const references = referencesTo(format, version);
    await client.register(`${topic}-value`, { schemaType: format, schema: textOf(order), references });
    return make('Serializer', { useLatestVersion: true, validate: true }).serialize(topic, value);
  }
  return {
    encode: format === 'PROTOBUF' ? encodeProtobuf : encode,
    decode: (topic, bytes) => deserializer.deserialize(topic, bytes),
  };
}

const kafka = new Kafka({ brokers: servers.split(','), logLevel: logLevel.NOTHING });
const producer = kafka.producer({ idempotent: true });
await producer.connect();

const verbs = {
  async write(codec, topic, item) {
    await producer.send({ topic, messages: [{ value: await codec.encode(topic, { item, price: { cents: 5 } }) }] });
    return 'written';
  },
  async read(codec, topic, count) {
    const consumer = kafka.consumer({ groupId: crypto.randomUUID(), maxWaitTimeInMs: 20 });
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    const values = [];
    await new Promise((resolve) => {
      consumer.run({ eachMessage: ({ message }) => values.push(message.value) === Number(count) && resolve() });
    });
    await consumer.disconnect();
    const orders = [];
    for (const bytes of values) orders.push(await codec.decode(topic, bytes));
    return orders.map(({ item, price }) => `${item}:${price.cents}`).join();
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  const [verb, format, ...words] = line.split(' ');
  const codec = library === 'kafkajs' ? kafkajsCodec(format) : confluentCodec(format);
  process.stdout.write(`${await verbs[verb](codec, ...words)}\n`);
}
process.exit(); // kafkajs leaves a timer running after a broker was killed
