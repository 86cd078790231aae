/** Which files of a folder are schemas, with which subjects and references, and in which order. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { planFiles } from '../../../src/kafka/registry/files/plan.ts';

const test = suite('schema files');

const record = (name: string, ...types: unknown[]): object => ({
  type: 'record',
  name,
  fields: types.map((type, index) => ({ name: `f${index}`, type })),
});
const object = (more: object): object => ({ type: 'object', properties: {}, ...more });
const refer = ($ref: string): object => object({ properties: { a: { $ref } } });

/** One line for each file: its subject, and its references. */
function planned(files: Readonly<Record<string, unknown>>): string[] {
  const texts = Object.entries(files).map(([path, content]) => ({
    path,
    text: typeof content === 'string' ? content : JSON.stringify(content),
  }));
  return planFiles(texts, '/project/acme').map(({ subject, references }) =>
    [subject, ...Array.from(references, (pair) => pair.join('='))].join(' '),
  );
}

test('Avro files follow the types that they need, with namespaces, inner types and comments', () => {
  const needs = ['null', { type: 'map', values: { type: 'array', items: 'Money' } }, 'Currency', 'Order'];
  const order = JSON.stringify({ ...record('Order', needs), namespace: 'shop', doc: 'http://a /* b' });
  const files = {
    'a/orders-value.avsc': `/* "Licence" */ // it's "Other"\r\n${order}`,
    'b/money.avsc': record('shop.Money', { type: 'enum', name: 'Currency', symbols: ['EUR'] }),
    'c/other.json': record('other.Money'),
    'ids.avsc': '"string"',
  };
  assert.equal(planned(files), ['shop.Money', 'orders-value shop.Money=b/money.avsc', 'other.Money', 'ids.avsc']);
});

test('files with one subject are its versions, and each takes the types beside it', () => {
  const files = { 'v10/m.avsc': record('M'), 'v9/m.avsc': record('M'), 'v9/a.avsc': record('A', 'M') };
  assert.equal(planned({ ...files, 'a.avsc': record('B', 'M') }), ['M', 'M', 'B M=v10/m.avsc', 'A M=v9/m.avsc']);
  const texts = ['m-2.avsc', 'm.avsc'].map((path) => ({ path, text: JSON.stringify(record('M')) }));
  assert.is(planFiles(texts, '/')[0]?.path, 'm.avsc');
});

test('an imported Protobuf file has its import path as subject, wherever the root is', () => {
  const imports = ['"shop/money.proto"', "public 'acme/id.proto'", '"google/protobuf/timestamp.proto"'];
  const files = {
    'a.proto': `${imports.map((path) => `import ${path};`).join('\r\n')} // import "timestamp.proto";`,
    'src/shop/money.proto': '',
    'id.proto': '',
    'timestamp.proto': '',
  };
  const references = 'shop/money.proto=src/shop/money.proto acme/id.proto=id.proto';
  assert.equal(planned(files), ['shop/money.proto', 'acme/id.proto', `a.proto ${references}`, 'timestamp.proto']);
});

test('a .json file counts if it looks like a schema, or if a schema refers to it by path or id', () => {
  const files = {
    'a/bills-key.schema.json': { $ref: '../parts.json#/definitions/id' },
    'b.json': { $schema: 'https://json-schema.org/draft/2020-12/schema', $id: 'https://x.example/b', $ref: 'tax' },
    'parts.json': { definitions: { id: { type: 'string' } } },
    'vat.json': { $id: 'https://x.example/tax' },
    'package.json': { name: 'shop', type: 'module' },
    'tsconfig.json': '{ "$schema": "https://json.schemastore.org/tsconfig" } // comment',
    'orders-value.json': { type: 'order', properties: { total: 5 } },
    'broken.json': '{',
  };
  assert.equal(planned(files), ['parts.json', 'bills-key ../parts.json=parts.json', 'vat.json', 'b.json tax=vat.json']);
});

test('a schema with a mistake in its JSON is not taken for data', () => {
  const files = { 'a.json': '{"type":"record","fields":[],}', 'b.json': '{"type":"object","properties":{},}' };
  assert.equal(planned(files), ['a.json', 'b.json']);
});

test('a $ref into its own file loses the name of the file', () => {
  const [file] = planFiles([{ path: 'a/tree.json', text: JSON.stringify(refer('file://tree.json#/properties')) }], '/');
  assert.equal([file?.text, file?.missing], [JSON.stringify(refer('#/properties')), []]);
});

test('a circle is refused, and so is one name for two files', () => {
  const circle = { 'a.avsc': record('A', 'B'), 'b.avsc': record('B', 'C'), 'c.avsc': record('C', 'B') };
  assert.throws(() => planned(circle), /each other: b\.avsc → c\.avsc → b\.avsc;/);
  const twice = {
    'top.json': object({ allOf: [refer('a/x.json'), refer('id.json')] }),
    'a/x.json': refer('id.json'),
    'a/id.json': { type: 'string' },
    'id.json': { type: 'integer' },
  };
  assert.throws(() => planned(twice), /top\.json refers to both a\/id\.json and id\.json as "id\.json"/);
});

test.run();
