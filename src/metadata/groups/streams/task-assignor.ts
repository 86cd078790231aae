/** Distributes active and standby tasks. Members get equal shares, and keep as many tasks as that allows. */
import type { Assignment } from '../assignors.ts';
import { ACTIVE, STANDBY } from './tasks.ts';

export interface Worker {
  readonly memberId: string;
  readonly processId: string;
  readonly takesAll: boolean;
  /** The member's current tasks. */
  readonly former: Assignment;
}

/** For each subtopology, the number of its tasks, and of the standby copies that each should have. */
export type Demand = readonly { readonly tasks: number; readonly standbys: number }[];

interface Task {
  readonly position: number;
  readonly number: number;
  /** The processes that have this task, as active or standby. */
  readonly processes: Set<string>;
  /** The members that previously had this task, by role. */
  readonly former: Readonly<Record<string, Slot[]>>;
}

interface Slot extends Worker {
  readonly tasks: [key: string, number: number][];
  readonly process: { members: number; tasks: number };
}

export function assignTasks(workers: readonly Worker[], demand: Demand): Map<string, Assignment> {
  const seats = seatsOf(workers);
  const tasks = listTasks(demand, seats);
  const takers = seats.filter(({ takesAll }) => takesAll);
  if (seats.length > 0) assignActive(takers.length > 0 ? takers : seats, tasks);
  assignStandbys(
    seats,
    tasks.flatMap((task) =>
      Array.from({ length: Math.min(demand[task.position]?.standbys ?? 0, seats.length) }, () => task),
    ),
  );
  return new Map(seats.map((slot) => [slot.memberId, assignmentOf(slot)]));
}

function seatsOf(workers: readonly Worker[]): Slot[] {
  const processes = new Map<string, Slot['process']>();
  return workers.map((worker) => {
    const process = processes.getOrInsertComputed(worker.processId, () => ({ members: 0, tasks: 0 }));
    process.members += 1;
    return { ...worker, tasks: [], process };
  });
}

/** Ordered by number first, so that a member that keeps its first tasks keeps some of each subtopology. */
function listTasks(demand: Demand, seats: readonly Slot[]): Task[] {
  const table = demand.map(({ tasks: length }, position) =>
    Array.from({ length }, (_, number): Task => {
      return { position, number, processes: new Set(), former: { [ACTIVE]: [], [STANDBY]: [] } };
    }),
  );
  for (const slot of seats) {
    for (const [key, numbers] of Object.entries(slot.former)) {
      for (const number of numbers) table[Number(key.slice(1))]?.[number]?.former[key.charAt(0)]?.push(slot);
    }
  }
  return table.flat().sort((a, b) => a.number - b.number);
}

/**
 * Assigns the active tasks. A task stays where it is, or goes to a member with a copy of its state, or else to the one
 * with the fewest tasks.
 */
function assignActive(seats: readonly Slot[], tasks: readonly Task[]): void {
  const share = Math.floor(tasks.length / seats.length);
  const allowed = new Set(seats);
  let spare = tasks.length % seats.length;
  const hasRoom = (slot: Slot): boolean => allowed.has(slot) && slot.tasks.length < share + Math.min(spare, 1);
  const choices = [
    [tasks, (task: Task) => task.former[ACTIVE]],
    [tasks, (task: Task) => task.former[STANDBY]],
    // Dealt out in this order, the tasks of each subtopology go to different members.
    [tasks.toSorted((a, b) => a.position - b.position), () => seats],
  ] as const;
  for (const [ordered, candidatesOf] of choices) {
    for (const task of ordered.filter(({ processes }) => processes.size === 0)) {
      const slot = leastBusy(candidatesOf(task)?.filter(hasRoom) ?? []);
      if (slot === undefined) continue;
      if (slot.tasks.length === share) spare -= 1;
      give(slot, ACTIVE, task);
    }
  }
}

/** `copies` has a task once for each standby. A copy for which no other process is left is dropped. */
function assignStandbys(seats: readonly Slot[], copies: readonly Task[]): void {
  const share = Math.ceil(seats.reduce((sum, { tasks }) => sum + tasks.length, copies.length) / seats.length);
  const elsewhere = (task: Task, among: readonly Slot[]): Slot[] =>
    among.filter(({ processId }) => !task.processes.has(processId));
  const moving: Task[] = [];
  for (const task of copies) {
    const slot = elsewhere(task, Object.values(task.former).flat()).find(({ tasks }) => tasks.length < share);
    if (slot === undefined) moving.push(task);
    else give(slot, STANDBY, task);
  }
  for (const task of moving) {
    const slot = leastBusy(elsewhere(task, seats));
    if (slot !== undefined) give(slot, STANDBY, task);
  }
}

function leastBusy(seats: readonly Slot[]): Slot | undefined {
  const loadOf = ({ process }: Slot): number => process.tasks / process.members;
  const compare = (a: Slot, b: Slot): number => a.tasks.length - b.tasks.length || loadOf(a) - loadOf(b);
  return seats.length === 0 ? undefined : seats.reduce((best, slot) => (compare(slot, best) < 0 ? slot : best));
}

function give(slot: Slot, role: string, { position, number, processes }: Task): void {
  slot.tasks.push([`${role}${position}`, number]);
  slot.process.tasks += 1;
  processes.add(slot.processId);
}

function assignmentOf({ tasks }: Slot): Assignment {
  const assignment: Record<string, number[]> = {};
  for (const [key, number] of tasks.toSorted((a, b) => a[1] - b[1])) (assignment[key] ??= []).push(number);
  return assignment;
}
