import { createChance } from '../chaos/chance.ts';
import type { Role } from './actor.ts';
import { type Choose, createPlay, type Moment, type Setting } from './play.ts';
import { digestOfWorld, type State } from './state.ts';

export interface Scenario extends Setting {
  readonly name: string;
  /** Who acted before, one after another and without a fault. */
  readonly before: readonly Role[];
  /** What is wrong with a world that has come to rest. */
  readonly judge: (state: State) => readonly string[];
}

export interface Explored {
  /** Each differs from all others in what was done, by whom or when, or in what went wrong. */
  readonly histories: number;
  /** How many had to be played for it. */
  readonly played: number;
  readonly found: { readonly problems: readonly string[]; readonly path: readonly number[] } | undefined;
}

interface Choice {
  readonly count: number;
  taken: number;
  readonly name: string;
  readonly moment: Moment;
  /** Histories that were found behind it so far. */
  histories: number;
}

/**
 * Every history of a scenario, depth first. The first one makes no fault, and each next one goes back to the latest choice
 * that can be made in another way.
 *
 * Many orders lead to the same moment: the same world, and functions that were given the same answers at the same times.
 * What can come after it is played once, and counted each time.
 */
export async function explore(
  given: Scenario,
  { remember = true, most = Number.POSITIVE_INFINITY } = {},
): Promise<Explored> {
  const scenario = await begun(given);
  const choices: Choice[] = [];
  const behind = new Map<string, number>();
  const rests = new Map<string, readonly string[]>();
  let last: Choice | undefined;
  /** The choice that is made anew. */
  let again: Choice | undefined;
  /** Histories behind the moment that was met again. */
  let known = 0;
  let histories = 0;
  const play = createPlay(scenario, (count, nameOf, momentOf) => {
    if (again !== undefined) {
      const { taken } = again;
      again = undefined;
      return taken;
    }
    const name = remember ? nameOf() : '';
    known = behind.get(name) ?? 0;
    if (known > 0) return undefined;
    choices.push({ count, taken: 0, name, moment: momentOf(), histories: 0 });
    return 0;
  });
  for (let played = 1; ; played += 1) {
    known = 0;
    again = last;
    if (last !== undefined) await play.goTo(last.moment);
    await play.playChoices();
    const problems = known > 0 ? [] : await restOf(scenario, play, rests);
    if (problems.length > 0) {
      return { histories, played, found: { problems, path: choices.map(({ taken }) => taken) } };
    }

    let found = Math.max(known, 1);
    for (last = choices.at(-1); last !== undefined && last.taken === last.count - 1; last = choices.at(-1)) {
      found += last.histories;
      if (remember) behind.set(last.name, found);
      choices.pop();
    }
    if (last === undefined) return { histories: found, played, found: undefined };
    last.histories += found;
    histories = choices.reduce((sum, choice) => sum + choice.histories, 0);
    if (played >= most) return { histories, played, found: undefined };
    last.taken += 1;
  }
}

async function begun(scenario: Scenario): Promise<Scenario> {
  let { begin } = scenario;
  for (const [n, role] of scenario.before.entries()) {
    const roles = [{ ...role, name: `${role.name} before ${n + 1}` }];
    const play = createPlay({ ...scenario, begin, roles, faults: 0, without: undefined }, () => 0);
    await play.playChoices();
    begin = play.world.state;
  }
  return { ...scenario, begin };
}

/** Nothing is chosen any more after the choices, so worlds that are alike end alike. */
async function restOf(
  scenario: Scenario,
  play: ReturnType<typeof createPlay>,
  rests: Map<string, readonly string[]>,
): Promise<readonly string[]> {
  if (play.problems().length > 0) return play.problems();
  const name = digestOfWorld(play.world.state);
  const known = rests.get(name);
  if (known !== undefined) return known;
  await play.playToRest();
  const problems = play.problems().length > 0 ? play.problems() : scenario.judge(play.world.state);
  rests.set(name, problems);
  return problems;
}

async function playOnce(given: Scenario, choose: Choose, say?: (line: string) => void): Promise<readonly string[]> {
  const scenario = await begun(given);
  const play = createPlay(scenario, choose, say);
  await play.playChoices();
  say?.('(from here on without a fault, until nothing is left to do)');
  return restOf(scenario, play, new Map());
}

/** Plays one history and tells it. @param path As it was found; what it does not choose goes without a fault. */
export function replay(
  scenario: Scenario,
  path: readonly number[],
  say: (line: string) => void,
): Promise<readonly string[]> {
  let depth = 0;
  return playOnce(scenario, () => path[depth++] ?? 0, say);
}

/** How often a request of a random history goes wrong, as long as one may. */
const FAULT_EVERY = 12;

/** Plays one long history by chance. The same seed gives the same one. */
export function wander(scenario: Scenario, seed: string, say?: (line: string) => void): Promise<readonly string[]> {
  const chance = createChance(seed);
  let asked = 0;
  const choose: Choose = (count, _nameOf, momentOf) => {
    asked += 1;
    const isAboutRequest = momentOf().mover !== undefined;
    if (isAboutRequest && chance.between(1, FAULT_EVERY, 'whether', asked) > 1) return 0;
    return chance.between(0, count - 1, 'which', asked);
  };
  return playOnce(scenario, choose, say);
}
