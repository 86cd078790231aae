/** Code generated from the table of the HTTP API by npm run generate. DO NOT EDIT. */

/** The routes that wait for the tested code, with the time that the service allows by default. */
export const DEFAULT_WAITS_MS: Readonly<Record<string, number>> = {
  'POST /v1/idle/wait': 30000,
  'POST /v1/groups/{}/wait': 5000,
  'POST /v1/groups/{}/wait-for-consumers': 30000,
  'POST /v1/groups/{}/rebalance': 30000,
  'POST /v1/topics/{}/read': 5000,
  'POST /v1/disturbances/{}/wait': 30000,
  'POST /v1/registry-disturbances/{}/wait': 30000,
};
