/** Builds the phrases and sentences of messages. */

/** "1 topic", "2 topics". With a verb: "1 message was", "2 messages were". */
export function counted(count: number, noun: string, verb?: 'was'): string {
  const words = count === 1 ? [noun, verb] : [`${noun}s`, verb && 'were'];
  return [count, ...words].filter((word) => word !== undefined).join(' ');
}

/** As in "1, 2 and 3". */
export function joinedWithAnd(ids: readonly number[]): string {
  return new Intl.ListFormat('en-GB').format(ids.map(String));
}

export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Adds a final period unless the text has one, so that another sentence can follow a nested message. */
export function asSentence(text: string): string {
  return /[.?!]$/.test(text) ? text : `${text}.`;
}
