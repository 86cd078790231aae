/** Runs the entries of a request that each need an answer of their own, usually from the metadata store. */

/** More would fill the queues of the store, which other clients and the broker's heartbeats need too. */
const MAX_OPEN_QUESTIONS = 500;

/**
 * Asks the questions side by side. `done` receives the answers in the order of the questions once the last one has
 * arrived, or immediately if there are no questions.
 */
export function askEach<Asked, Answer>(
  questions: readonly Asked[],
  ask: (question: Asked, answer: (answer: Answer) => void) => void,
  done: (answers: readonly Answer[]) => void,
): void {
  const answers: Answer[] = [];
  let [asked, answered, isAsking] = [0, 0, false];
  const askMore = (): void => {
    // An immediate answer returns to the loop below, so that the stack does not grow.
    if (isAsking) return;
    isAsking = true;
    while (asked < questions.length && asked - answered < MAX_OPEN_QUESTIONS) {
      const place = asked;
      asked += 1;
      ask(questions[place] as Asked, (answer) => {
        answers[place] = answer;
        answered += 1;
        askMore();
      });
    }
    isAsking = false;
    if (answered === questions.length) done(answers);
  };
  askMore();
}
