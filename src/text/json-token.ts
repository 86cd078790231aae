/** In valid JSON: a text, a bracket, a comma, a colon, or a number or word. */
export const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s"{}[\],:]+/g;
