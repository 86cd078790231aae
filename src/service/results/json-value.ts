/** The JSON form in which the service sends the values of a definition. */
// oxlint-disable-next-line eslint-js/no-restricted-syntax -- the simulator needs it too, and cannot import the service
export { toJsonValue } from '../../typed/values/json-value.js';
