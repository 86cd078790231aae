/** Draws the path of a message that was just written: to the leader, and from there to each follower. */
import type { JSX } from 'preact';
import type { CopiedMessage } from '../../../index.ts';
import { duration } from '../../state/numbers.ts';

const ROW = 38;
const WIDTH = 400;
const RADIUS = 14;
const DOT = 5;
const PRODUCER = 36;
const LEADER = 160;
const FOLLOWER = 300;

/** `copies` is null if the leader changed meanwhile, so that the path is unknown. */
export function MessagePath({ copies }: { readonly copies: CopiedMessage | null }): JSX.Element {
  if (copies === null)
    return <p class="note">The leader has changed meanwhile, so the way of the message is unknown.</p>;
  const { leader, followers, committedAfterMs } = copies;
  const height = Math.max(1, followers.length) * ROW + 22;
  const middle = height / 2;
  const committed = committedAfterMs === null ? 'not committed yet' : `committed after ${duration(committedAfterMs)}`;
  return (
    <figure class="message-path">
      <svg viewBox={`0 0 ${WIDTH} ${height}`} role="img" aria-label={`${pathText(copies)}; ${committed}`}>
        <line x1={PRODUCER + DOT} y1={middle} x2={LEADER - RADIUS} y2={middle} class="copied" />
        {followers.map(({ broker, afterMs, inSync }, row) => {
          const y = 11 + ROW * (row + 0.5);
          return (
            <g key={broker} class={afterMs === null ? 'missing' : 'copied'}>
              <line x1={LEADER + RADIUS} y1={middle} x2={FOLLOWER - RADIUS} y2={y} />
              <circle cx={FOLLOWER} cy={y} r={RADIUS} />
              <text x={FOLLOWER} y={y + 4}>
                {broker}
              </text>
              <text x={FOLLOWER + RADIUS + 7} y={y + 4} class="beside">
                {afterMs === null ? (inSync ? 'not yet' : 'not in sync') : duration(afterMs)}
              </text>
            </g>
          );
        })}
        <g class="copied">
          <circle cx={PRODUCER} cy={middle} r={DOT} />
          <text x={PRODUCER} y={middle + 22}>
            this page
          </text>
          <circle cx={LEADER} cy={middle} r={RADIUS} class="leads" />
          <text x={LEADER} y={middle + 4} class="leads">
            {leader}
          </text>
          <text x={LEADER} y={middle + RADIUS + 14}>
            leader
          </text>
        </g>
      </svg>
      <figcaption class="note">
        Brokers that have the message, and when the leader learned of it; {committed}. The time begins when the leader
        has written the message.
      </figcaption>
    </figure>
  );
}

function pathText({ leader, followers }: CopiedMessage): string {
  const texts = followers.map(
    ({ broker, afterMs }) =>
      `broker ${broker} ${afterMs === null ? 'does not have it yet' : `after ${duration(afterMs)}`}`,
  );
  return [`Broker ${leader} leads`, ...texts].join(', ');
}
