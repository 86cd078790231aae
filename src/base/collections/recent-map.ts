/** Makes this entry the newest of the map, and drops the oldest one if there are then more than `maxSize`. */
export function setNewest<Value>(map: Map<string, Value>, key: string, value: Value, maxSize: number): void {
  map.delete(key);
  const [oldest = key] = map.set(key, value).keys();
  if (map.size > maxSize) map.delete(oldest);
}
