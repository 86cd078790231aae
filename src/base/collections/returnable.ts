/** A generator's own `return()` would wait for the pending `next()`. This one first aborts what that waits for. */
export function returnable<Item>(
  items: AsyncGenerator<Item, undefined>,
  returned: AbortController,
): AsyncIterableIterator<Item> {
  return {
    next: () => items.next(),
    return() {
      returned.abort();
      return items.return(undefined);
    },
    [Symbol.asyncIterator]() {
      return this;
    },
  };
}
