interface MapConstructor {
  /** The standard declaration does not say that each group has an item. */
  groupBy<Key, Item>(items: Iterable<Item>, keyOf: (item: Item, index: number) => Key): Map<Key, [Item, ...Item[]]>;
}
