/** The store of a file or a set-up under `testStore()`. Each of its calls goes to the cluster of the running test. */
import type { MetadataStore, MetadataView } from '../../../index.ts';
import type { DiscardedSetUp } from '../isolation/discarded-set-up.ts';
import { GROUP_METHODS, STORE_METHODS } from './store-methods.ts';

type WhenStarted = (call: () => unknown) => Promise<unknown>;

/** `current` returns the store of the running test, and throws until a cluster has started. */
export function createFollowingStore(
  current: () => MetadataStore,
  whenStarted: WhenStarted,
  setUp: DiscardedSetUp,
): MetadataStore {
  const forward = (names: readonly string[], target: () => object): object => {
    const call = (name: string, given: unknown[]): unknown => {
      const methods = target();
      return Reflect.apply(Reflect.get(methods, name) as () => unknown, methods, given);
    };
    return Object.fromEntries(
      names.map((name) => [name, (...given: unknown[]) => whenStarted(() => call(name, given))]),
    );
  };
  const own: Partial<MetadataStore> = {
    groups: forward(GROUP_METHODS, () => current().groups) as MetadataStore['groups'],
    watch: (options) => setUp.follow(current().watch(options)),
    view: async (options) => setUp.follow((await whenStarted(() => current().view(options))) as MetadataView),
    [Symbol.asyncDispose]: () => current().close(),
  };
  return { ...forward(STORE_METHODS, current), ...own } as MetadataStore;
}
