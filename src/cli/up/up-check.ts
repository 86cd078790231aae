/** `conclave up --check`: runs the checks on a started cluster, and prints their summary. */
import { printableJson } from '../../base/text/printable.ts';
import { checkFailover, type CheckReport } from './check.ts';
import { CommandError, ExitCode } from '../errors.ts';
import { checkMessages, type MessageReport } from './message-check.ts';
import type { OutputFormat } from '../options.ts';
import type { FilledCluster, KafkaRun } from './fill-cluster.ts';
import { printState } from './print-cluster.ts';

export async function runCheck(run: KafkaRun, started: FilledCluster, output: OutputFormat): Promise<number> {
  const { terminal, progress, wait } = run;
  if (output === 'table') await printState(run, started, null, output);
  const messages = started.cluster.brokerIds.length === 0 ? null : await checkMessages(started, wait, progress);
  const report = await checkFailover(started, started.expected, wait, progress);
  if (messages !== null && messages.read < messages.written) {
    report.differences.push(`${messages.written} messages were acknowledged, and others were read back`);
  }
  const nodes = started.cluster.nodeIds.length;
  const { startMs, createMs, recovered } = started;
  const summary = {
    nodes,
    startMs,
    createMs,
    ...(recovered === null ? {} : { recovered }),
    ...report,
    ...(messages === null ? {} : { messages }),
    nodeVersion: process.version,
  };
  if (output === 'json') terminal.stdout.write(`${printableJson(summary)}\n`);
  else terminal.stdout.write(`\n${summaryText(nodes, report, messages)}\n`);
  if (report.differences.length === 0) return ExitCode.ok;
  throw new CommandError(`The check failed: ${report.differences.join('; ')}.`, ExitCode.failure);
}

export function summaryText(nodes: number, report: CheckReport, messages: MessageReport | null = null): string {
  const killed = `node ${report.leaderBefore}`;
  const successor = `node ${report.leaderAfter}`;
  const records = (['brokers', 'topics', 'partitions'] as const).map((kind) => `${report[kind]} ${kind}`);
  return [
    ...(messages === null ? [] : [messagesText(messages)]),
    `failover   ${killed} killed; ${successor} acknowledged a write ${report.failoverMs} ms later`,
    `recovery   ${killed} restarted; all nodes healthy ${report.recoveryMs} ms later`,
    `state      ${records.join(', ')} at log index ${report.appliedIndex}`,
    `hash       ${report.stateHash}`,
    `equal      ${report.equal ? `yes, on all ${nodes} nodes` : 'NO, the nodes differ'}`,
  ].join('\n');
}

function messagesText({ written, read, killedBroker, failoverMs }: MessageReport): string {
  const taken = `broker ${killedBroker} killed; the next leader took messages ${failoverMs} ms later`;
  return `messages   ${written} written with acks=all, ${read} read back; ${taken}`;
}
