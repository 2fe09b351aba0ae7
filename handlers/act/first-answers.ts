/**
 * Returns the answers of several servers in order of arrival. Resolves as soon as `enough` returns true for the answers
 * so far, or when all have arrived. So a caller that needs only a majority does not wait for the slowest server.
 * Rejects if one of `questions` rejects before that.
 */
export async function firstAnswers<T>(
  questions: readonly Promise<T>[],
  enough: (answers: readonly T[]) => boolean,
): Promise<T[]> {
  const answers: T[] = [];
  const decided = Promise.withResolvers<void>();
  const all = questions.map(async (question) => {
    answers.push(await question);
    if (enough(answers)) decided.resolve();
  });
  await Promise.race([decided.promise, Promise.all(all)]);
  return [...answers];
}
