/** The form that starts a fault of requests: what it begins with, and the body that it sends. */

/** Each field but `effect` is the request body's field of that name, as it was typed. Empty ones are left out. */
export const FIRST_FORM = {
  effect: 'error',
  error: 'NOT_ENOUGH_REPLICAS',
  endFetchAt: '',
  delayMs: '',
  afterEffect: '',
  api: 'Produce',
  broker: '',
  clientId: '',
  topic: '',
  partition: '',
  offset: '',
  group: '',
  transactionalId: '',
  count: '',
  durationMs: '',
};

export type FaultForm = Readonly<typeof FIRST_FORM>;

const TEXTS = ['clientId', 'topic', 'group', 'transactionalId'] as const;
const NUMBERS = ['delayMs', 'broker', 'partition', 'offset', 'count', 'durationMs'] as const;

export function faultOf(form: FaultForm): object {
  const { effect, afterEffect } = form;
  const apis = form.api.split(/[\s,]+/).filter((name) => name !== '');
  const error = form.error.trim().toUpperCase();
  const members: (readonly [string, string | number])[] = [
    ...TEXTS.filter((name) => form[name] !== '').map((name) => [name, form[name]] as const),
    ...NUMBERS.filter((name) => form[name] !== '').map((name) => [name, Number(form[name])] as const),
  ];
  const fault = { count: 'all', ...Object.fromEntries(members) };
  if (effect === 'endFetchAt') return { ...fault, endFetchAt: Number(form.endFetchAt) };
  return {
    ...fault,
    ...(apis.length > 0 && { api: apis.length === 1 ? apis[0] : apis }),
    ...(effect === 'error' && { error: /^-?\d+$/.test(error) ? Number(error) : error }),
    ...(effect === 'disconnect' && { disconnect: true }),
    ...(afterEffect !== '' && { afterEffect: afterEffect === 'true' }),
  };
}
