/** Whether the service has output in Kafka. Without any, the topics equal those of the quiet runs whatever it loses. */
import type { Owns } from '../service/service.ts';
import type { Comparison } from './comparison.ts';

/** The clients that count as the service. */
export interface ServiceClients {
  readonly includes: Owns;
  /** Whether the drill has started the service. If not, `includes` may also accept the test's own clients. */
  readonly isExact: boolean;
}

/**
 * Whether the service writes, in both quiet runs of the test that the fault hit, to a topic that is not its input.
 * `inputTopic` is the topic whose delivery the fault hit, if any.
 */
export function hasOutputTopic(
  { run, quiet, hit }: Comparison,
  service: ServiceClients,
  inputTopic: string | null,
): boolean {
  const test = run.account.testAt(hit.at);
  const struckGroup = hit.group === null ? null : run.account.groupLabel(hit.group);
  const struckTopic = inputTopic === null ? null : run.account.topicLabel(inputTopic);
  return quiet.every(({ account, groups }) => {
    const input = [
      ...account.deliveries.filter(({ topic }) => topic === struckTopic),
      ...[...groups.values()]
        .filter(({ name, requests }) => name === struckGroup || (service.isExact && requests.some(service.includes)))
        .flatMap(({ possible }) => possible),
    ];
    const written = account.stored.filter(
      (each) => service.includes(each.write.request) && (test === '' || each.test === test),
    );
    // A topic that is written before any input has been delivered may be one that the test fills.
    const beganAt = input.reduce((first, { request }) => Math.min(first, request.answeredAt), Infinity);
    const early =
      service.isExact || input.length === 0 ? [] : written.filter(({ write }) => write.request.at < beganAt);
    const excluded = new Set([...input, ...early].map(({ topic }) => topic));
    return written.some(({ topic }) => !excluded.has(topic));
  });
}
