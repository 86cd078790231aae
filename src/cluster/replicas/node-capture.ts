/** The host's access to one state that a node's store captures. */
import type { CaptureControl, CaptureForm } from '../../consensus/ports/messages.ts';
import { randomUuid } from '../../base/random/random-uuid.ts';
import type { Remote } from '../../runtime/remote.ts';
import { checkDeadline, endsBy, type Deadline } from '../../consensus/client/waiting.ts';
import type { NodeHost } from '../hosts/node-host.ts';

export class NodeCapture {
  readonly node: NodeHost;
  readonly #id = randomUuid();
  readonly #captures: Remote<CaptureControl>;
  readonly #deadline: Deadline;

  /** Throws `Stopped` unless the node runs. `stepMs`: how long its store may take for one call. */
  constructor(node: NodeHost, stepMs: number, deadline: Deadline) {
    this.node = node;
    this.#captures = node.running().store.within(stepMs).captures;
    this.#deadline = deadline;
  }

  async call<Result>(method: (captures: Remote<CaptureControl>, id: string) => Promise<Result>): Promise<Result> {
    checkDeadline(this.#deadline);
    return endsBy(method(this.#captures, this.#id), this.#deadline);
  }

  async *slices(form: CaptureForm): AsyncGenerator<Uint8Array, void, void> {
    for (;;) {
      const slice = await this.call((captures, id) => captures.nextSlice(id, form));
      if (slice === null) return;
      yield slice;
    }
  }

  async read(form: CaptureForm): Promise<Buffer> {
    return Buffer.concat(await Array.fromAsync(this.slices(form)));
  }

  release(): void {
    this.#captures.release(this.#id).catch(() => undefined);
  }
}
