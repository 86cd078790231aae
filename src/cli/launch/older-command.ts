/** A launcher may borrow the cluster of an older command, which lacks routes and fields that it uses. */

// Matches the refusal of an unknown route or field, in every released wording, since these refusals have no error code.
const LACKS = /^this path (does not exist|allows only)/i;
const UNKNOWN_FIELD = /member of the body|^Unknown body field/;
/** Routes whose bodies the launcher builds itself, so that an unknown field there is not the test's mistake. */
const OWN_ROUTES = /^POST \/v1\/(loans|tests|set-ups)/;

/** Returns the error message, adding the cause and the fix if the command is too old for this route. */
export function explainRefusal(route: string, message: string): string {
  const isUnknown = LACKS.test(message) || (OWN_ROUTES.test(route) && UNKNOWN_FIELD.test(message));
  if (!isUnknown) return message;
  const problem = `The conclave run or drill around these tests is older than their launcher, and refuses ${route} (${message})`;
  return `${problem}. Use the command that came with the launcher, such as npx conclave in a Node project, or update the command.`;
}
