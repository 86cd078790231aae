/** Matches one token of valid JSON: a string, a bracket, a comma, a colon, a number or a literal. */
export const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s"{}[\],:]+/g;
