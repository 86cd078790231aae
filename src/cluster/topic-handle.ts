/** The object with which users write and read the messages of a topic. */
import { invalid } from '../errors.js';
import type { TopicHandle } from './cluster.js';
import type { MessageTerms } from './own-messages.js';

export function createTopicHandle(name: string, terms: MessageTerms): TopicHandle {
  if (typeof name !== 'string' || name === '') throw invalid('the name of a topic must be a text');
  return {
    name,
    async send(messages, options) {
      const { send } = await import('./own-messages.js');
      return send(terms, name, messages, options);
    },
    async trace(message, options) {
      const { trace } = await import('./own-messages.js');
      return trace(terms, name, message, options);
    },
    async messages(options) {
      const { read } = await import('./own-messages.js');
      return read(terms, name, options);
    },
  };
}
