/** The code under test: it writes an invoice for each order. */
import { Controller } from '@nestjs/common';
import { Ctx, EventPattern, KafkaContext, Payload } from '@nestjs/microservices';

@Controller()
export class OrdersController {
  @EventPattern('orders')
  async bill(@Payload() order: { total: number }, @Ctx() context: KafkaContext): Promise<void> {
    const value = JSON.stringify({ due: order.total });
    await context.getProducer().send({ topic: 'invoices', messages: [{ value }] });
  }
}
