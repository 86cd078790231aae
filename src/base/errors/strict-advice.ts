/** The end of a finding about a request that brokers or their schema registry refused only because they are strict. */
export function wayOut(rule: string): string {
  return `Refused by the strict rule ${rule}; to accept it, pass --no-strict or set strict to false`;
}
