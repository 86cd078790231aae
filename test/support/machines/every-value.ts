/** One value of each supported kind, and their corner cases. The stored fixture contains it, so it must not change. */
export const everyValue = () => ({
  z: [undefined, null, true, -0, NaN, -Infinity, 0.1, 2n ** 70n, '', '</script>\n\u2028\ud800é'],
  map: new Map<unknown, unknown>([
    ['z', new Set([3, 1, 2])],
    ['__proto__', undefined],
    [1n, new Date(86_400_001)],
  ]),
  objectKeys: [new Set([{ a: 1 }]), new Map([[[1], 2]])],
  bytes: [Uint8Array.of(9, 0, 255).subarray(1), Buffer.from('text'), Buffer.alloc(0)],
  bare: Object.assign(Object.create(null) as object, { b: 1, a: 2 }),
  a: undefined,
});
