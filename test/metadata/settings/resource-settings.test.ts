/** The settings of brokers and clients in the metadata: how they change, where they are stored, and who learns them. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createMetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { joinBytes } from '../../../src/consensus/state-machine/canonical-json.ts';
import { stepsToImage } from '../../../src/metadata/watching/image-steps.ts';
import { ViewDraft } from '../../../src/metadata/watching/view-draft.ts';
import { ViewImage } from '../../../src/metadata/watching/view-image.ts';
import { createTester } from '../metadata-tester.ts';

const test = suite('settings of brokers and clients');
const client = { kind: 'client', name: 'reports' } as const;

test('each change keeps the other settings, and null removes one', () => {
  const metadata = createTester();
  const alter = (setting: string, value: string | null): unknown =>
    metadata.accept('alter_settings', { ...client, changes: [{ setting, value }] });
  alter('producer_byte_rate', '10');
  assert.equal(alter('consumer_byte_rate', '20'), {
    ...client,
    values: { producer_byte_rate: '10', consumer_byte_rate: '20' },
  });
  alter('producer_byte_rate', null);
  assert.equal(metadata.machine.image().settings.get('client:reports')?.values, { consumer_byte_rate: '20' });
  alter('consumer_byte_rate', null);
  assert.is(metadata.machine.image().settings.size, 0);
  const changes = [{ setting: '__proto__', value: '1' }];
  assert.is(metadata.reject('alter_settings', { ...client, changes }), 'InvalidArgument');
});

test('a snapshot and a view contain them until they are cleared', () => {
  const metadata = createTester(1);
  const before = joinBytes(metadata.machine.capture().serialize());
  assert.not.match(new TextDecoder().decode(before), /settings/);
  metadata.accept('alter_settings', { ...client, changes: [{ setting: 'producer_byte_rate', value: '10' }] });
  const bytes = joinBytes(metadata.machine.capture().serialize());
  const restored = createMetadataMachine();
  restored.restore(bytes);
  assert.is(restored.digest(), metadata.machine.digest());
  assert.equal(joinBytes(restored.capture().serialize()), bytes);

  const viewAfter = (base: ViewImage): ViewImage => {
    const draft = new ViewDraft(base, true);
    for (const step of stepsToImage(metadata.machine.image())) draft.take(step);
    return draft.finish();
  };
  const view = viewAfter(ViewImage.empty);
  assert.equal(view.settings.get('client:reports')?.values, { producer_byte_rate: '10' });
  assert.is(viewAfter(view), view);
  metadata.accept('clear_settings', {});
  assert.is(viewAfter(view).settings.size, 0);
});

test.run();
