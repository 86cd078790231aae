/**
 * Randomness for placements. Its seed comes from the operation, so that every node draws the same numbers. Which
 * numbers a strategy draws, and in which order, is part of the format.
 */
import { createRandom, drawInteger } from '../../base/random/random.ts';
import { hashOf } from '../buckets.ts';

/** An integer in [0, bound). */
export type Draw = (bound: number) => number;

/**
 * The name is mixed into the seed, so that the topics of one operation, and topics without a seed, start at different
 * brokers.
 */
export function createDraw(seed: number, topic: string): Draw {
  const random = createRandom(seed ^ hashOf(topic));
  return (bound) => drawInteger(random, 0, bound);
}

/** Shuffles in place. */
export function shuffle(items: unknown[], draw: Draw): void {
  for (let left = items.length; left > 1; left -= 1) {
    const index = draw(left);
    [items[index], items[left - 1]] = [items[left - 1], items[index]];
  }
}
