/** Collects what the core's parts ask of the shell. `turn.ts` hands it over at the end of a turn. */
import { sameMember } from './configuration.ts';
import type { RaftMessage, TimerName, RefusalReason } from './messages.ts';
import type { RaftState } from './state.ts';

export function send(state: RaftState, message: RaftMessage): void {
  state.outputs.messages.push(message);
}

/** Acknowledgements are cumulative, so a newer one to the same leader replaces the one before it. */
export function sendAcknowledgement(state: RaftState, message: Extract<RaftMessage, { kind: 'appendResponse' }>): void {
  const { messages } = state.outputs;
  const last = messages.at(-1);
  const replaces = last?.kind === 'appendResponse' && last.success && sameMember(last.to, message.to);
  if (replaces && last.index <= message.index) messages.pop();
  messages.push(message);
}

export function startTimer(state: RaftState, timer: TimerName, attempt = 0): void {
  forgetTimer(state, timer);
  state.outputs.timers.push({ action: 'start', timer, attempt });
}

export function startTimerAfterYield(state: RaftState): void {
  forgetTimer(state, 'electionSoon');
  state.outputs.timers.push({ action: 'start', timer: 'electionSoon', attempt: 0, hasYielded: true });
}

export function stopTimer(state: RaftState, timer: TimerName): void {
  forgetTimer(state, timer);
  state.outputs.timers.push({ action: 'stop', timer });
}

/** Only the last command of a timer counts. */
function forgetTimer(state: RaftState, timer: TimerName): void {
  const position = state.outputs.timers.findIndex((command) => command.timer === timer);
  if (position >= 0) state.outputs.timers.splice(position, 1);
}

export function answerRequest(state: RaftState, id: number, refused: RefusalReason | null): void {
  state.outputs.answers.push({ id, refused });
}
