/**
 * The process of a side: loads the function that its argument names, as Lambda does, and hands it events. It measures its own
 * processor time, so that nothing else that runs on the machine counts.
 */
let handler;

const msSince = (begun) => {
  const { user, system } = process.cpuUsage(begun);
  return (user + system) / 1000;
};

process.on('message', async ({ events }) => {
  const begun = process.cpuUsage();
  handler ??= (await import(process.argv[2])).handler;
  const loadMs = msSince(begun);

  const context = { awsRequestId: 'bench', getRemainingTimeInMillis: () => 10_000 };
  const answers = [];
  for (const event of events) answers.push(await handler(event, context));
  process.send({ loadMs, cpuMs: msSince(begun) - loadMs, answers });
});
