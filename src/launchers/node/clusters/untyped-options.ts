/** Options of the type `any`, as from a JSON file, may start either kind of cluster. */
import type { MachineTestCluster } from './machine-cluster.js';
import type { TestCluster } from '../client/test-cluster.js';

/** Only `any` is assignable to this. */
export interface UntypedOptions {
  readonly [Symbol.species]: never;
}

type Both<One, Other> = [One, Other] extends [Promise<infer First>, Promise<infer Second>]
  ? Promise<First & Second>
  : One & Other;

/** A method that both kinds have takes the arguments of either, and its result has the fields of both. */
type EitherMethod<One, Other> = [One, Other] extends [
  (...given: infer OfOne) => infer First,
  (...given: infer OfOther) => infer Second,
]
  ? (...given: OfOne | OfOther) => Both<First, Second>
  : unknown;

type SharedMethods = {
  [Name in keyof TestCluster & keyof MachineTestCluster]: EitherMethod<TestCluster[Name], MachineTestCluster[Name]>;
};

export type EitherCluster = SharedMethods & TestCluster & MachineTestCluster;

export type UntypedCluster = EitherCluster & PromiseLike<EitherCluster>;
