/** Replaces properties, and can put the former ones back. */

export class PropertyPatches {
  readonly #undoSteps: (() => void)[] = [];

  replace(owner: object, name: PropertyKey, value: unknown): void {
    this.#remember(owner, name);
    Reflect.set(owner, name, value);
  }

  define(owner: object, name: string, descriptor: PropertyDescriptor): void {
    this.#remember(owner, name);
    Reflect.defineProperty(owner, name, descriptor);
  }

  undo(): void {
    for (const step of this.#undoSteps.reverse()) step();
  }

  #remember(owner: object, name: PropertyKey): void {
    const former = Reflect.getOwnPropertyDescriptor(owner, name);
    this.#undoSteps.push(() =>
      former === undefined ? Reflect.deleteProperty(owner, name) : Reflect.defineProperty(owner, name, former),
    );
  }
}
