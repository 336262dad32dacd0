/**
 * Runs one history: the real functions, with a choice at each of their requests.
 *
 * A function runs until it waits for a response. The model checker then chooses whose request is next, and which fault
 * affects it. Time passes only when an actor sleeps or is frozen. A list of choices therefore determines a history
 * completely.
 */
import { hash } from 'node:crypto';
import { BUCKET_PREFIX } from '../../../lambda/core/queue/rate-bucket.ts';
import { createSqs } from '../../support/memory-sqs/requests.ts';
import { type Actor, type ActorSnapshot, createActor, initialSnapshot, type Role, type Without } from './actor.ts';
import { createDynamoDB } from './dynamodb.ts';
import { type Fault, faultsOf, outcomeOf, type Request, type RequestResult } from './faults.ts';
import { change, digestOf, digestOfWorld, type State, type World } from './state.ts';
import { claimViolations, lockViolations } from './write-checks.ts';

export interface Cue {
  readonly at: number;
  readonly role: Role;
}

export interface Setting {
  readonly begin: State;
  readonly roles: readonly Role[];
  /** The maximum number of requests that fail. */
  readonly faults: number;
  /**
   * The kinds of fault to inject.
   *
   * @default all kinds
   */
  readonly kinds?: readonly Fault[];
  /** Returns the next automatic action, such as a provider's retry, a queue delivery or a scheduled sweep. */
  readonly cue: (world: World) => Cue | undefined;
  /** Removes a guard from the requests. */
  readonly without?: Without | undefined;
}

/** A request that timed out but is still in flight. */
interface Late {
  readonly name: string;
  readonly request: Request;
}

/** A snapshot of a point at which a choice is made, from which the history can be resumed. */
export interface Moment {
  readonly state: State;
  readonly faults: number;
  readonly successors: number;
  readonly late: readonly Late[];
  readonly lives: readonly ActorSnapshot[];
  /** The index of the actor whose fault is being chosen. `undefined` if the choice is which actor runs next. */
  readonly mover: number | undefined;
}

/**
 * Chooses one of `count` options. Option 0 involves no fault, and `undefined` ends the history here.
 *
 * @param name Returns a key that is equal for states with the same possible continuations.
 */
export type Choose = (count: number, name: () => string, moment: () => Moment) => number | undefined;

/**
 * How long an actor stays frozen after its timeout. The margin is needed because Lambda can end a function slightly
 * late, and a lease lasts slightly longer than the timeout.
 */
const AFTER_THE_END_MS = 2000;

/** The maximum number of actors that may start while a frozen actor or late request is still pending. */
const MAX_SUCCESSORS = 3;

/** More automatic actions than any terminating history needs. */
const MAX_CUES = 300;

export function createPlay(setting: Setting, choose: Choose, say?: (line: string) => void) {
  const world: World = { state: setting.begin };
  let problems: string[] = [];
  let writer = '';
  const dynamodb = createDynamoDB(world, (table, old, now) => {
    const isBucket = now?.['id']?.S?.startsWith(BUCKET_PREFIX) === true;
    if (table === 'inbox' && !isBucket) problems.push(...claimViolations(world.state.now, writer, old, now));
    if (table === 'sequences') problems.push(...lockViolations(world.state.now, writer, old, now));
    if (table !== 'outbox') return;
    const { named, stream, sentIds } = world.state;
    // The stream's filter passes only new rows.
    if (now?.['state']?.S === 'new') change(world, { named: named + 1, stream: [...stream, [named, now]] });
    const created = old?.['createdAtMs']?.N;
    if (now === undefined && created !== undefined && !sentIds.has(`${old?.['id']?.S} ${created}`)) {
      problems.push(`I2: ${writer} removed the outbox row ${old?.['id']?.S}, whose message was never sent`);
    }
  });
  const sqs = createSqs(world, {
    onSend({ attributes: { id, createdAt = '' } }) {
      if (id === undefined) return;
      change(world, { sentIds: new Set(world.state.sentIds).add(`${id} ${Date.parse(createdAt)}`) });
    },
  });
  const services = { world, dynamodb, sqs, without: setting.without };
  const actorOf = (snapshot: ActorSnapshot): Actor =>
    createActor(services, snapshot, (problem) => problems.push(problem));

  let actors = setting.roles.map((role, n) => actorOf(initialSnapshot(role, `${role.name} ${n + 1}`)));
  let late: Late[] = [];
  let { faults } = setting;
  let successors = 0;
  let isCut = false;

  const isFrozen = ({ frozenUntil }: Actor): boolean => frozenUntil > world.state.now;
  const canMove = (actor: Actor): boolean =>
    !isFrozen(actor) &&
    (actor.phase === 'acting' || (actor.phase === 'waiting' && (actor.role.canBegin?.(world) ?? true)));
  /** Identical actors start in order, which avoids exploring symmetric histories. */
  const isFirstOfItsKind = (actor: Actor, n: number, able: readonly Actor[]): boolean =>
    actor.phase !== 'waiting' || able.findIndex(({ phase, role }) => phase === 'waiting' && role === actor.role) === n;

  function decide(count: number, mover?: Actor): number | undefined {
    if (count === 1) return 0;
    const name = (): string =>
      nameOfMoment([digestOfWorld(world.state), faults, successors, mover?.name], actors, late);
    const chosen = choose(count, name, () => ({
      state: world.state,
      faults,
      successors,
      late: [...late],
      lives: actors.map(({ requests: _, turn: _turn, untilRequest: _until, live: _live, ...snapshot }) => ({
        ...snapshot,
        turns: [...snapshot.turns],
      })),
      mover: mover === undefined ? undefined : actors.indexOf(mover),
    }));
    isCut = chosen === undefined;
    return chosen;
  }

  function happen(name: string, request: Request, fault: Fault | 'arrives late'): RequestResult | undefined {
    writer = name;
    const response = fault === 'frozen before' ? undefined : outcomeOf(request, fault);
    const time = ((world.state.now - setting.begin.now) / 1000).toFixed(3).padStart(12);
    const errorSuffix = response?.error instanceof Error ? ` → ${response.error.name}` : '';
    say?.(
      `${time} s  ${name}: ${request.action} ${request.about}${fault === 'none' ? '' : `  [${fault}]`}${errorSuffix}`,
    );
    return response;
  }

  function freeze(actor: Actor): void {
    const end = actor.endsAt === Number.POSITIVE_INFINITY ? world.state.now : Math.max(actor.endsAt, world.state.now);
    actor.frozenUntil = end + AFTER_THE_END_MS;
  }

  /** Runs an actor's next request, or lets it finish if it has none. */
  async function move(actor: Actor): Promise<void> {
    if (actor.held !== undefined) {
      const { held } = actor;
      actor.held = undefined;
      return actor.turn(held, textOf(held));
    }
    await actor.untilRequest();
    const [request] = actor.requests;
    if (actor.phase === 'over' || request === undefined) return;

    const possible = (faults > 0 ? faultsOf(request.action) : NO_FAULT).filter(
      (fault) => fault === 'none' || (setting.kinds?.includes(fault) ?? true),
    );
    const chosen = decide(possible.length, actor);
    if (chosen === undefined) return;
    const fault = possible[chosen] ?? 'none';
    if (fault !== 'none') faults -= 1;
    const response = happen(actor.name, request, fault);
    if (fault === 'late') late.push({ name: actor.name, request });
    if (fault === 'frozen before') return freeze(actor);
    if (fault === 'frozen after') {
      actor.held = response;
      return freeze(actor);
    }
    if (response === undefined) actor.phase = 'over';
    else await actor.turn(response, textOf(response));
  }

  function enter({ at, role }: Cue): Actor {
    change(world, { now: Math.max(world.state.now, at) });
    const actor = actorOf(initialSnapshot(role, `${role.name} ${actors.length + 1}`));
    actors.push(actor);
    return actor;
  }

  /** Makes one scheduling choice, and returns whether the history continues. */
  async function playOne(): Promise<boolean> {
    const able = actors.filter(canMove).filter(isFirstOfItsKind);
    const frozen = actors.filter((actor) => actor.phase !== 'over' && isFrozen(actor));
    if (able.length === 0 && frozen.length > 0) {
      change(world, { now: Math.min(...frozen.map(({ frozenUntil }) => frozenUntil)) });
      return true;
    }
    // If only previously frozen actors and late requests remain, automatic actions may also run before them.
    const isWaiting = able.length + late.length > 0 && able.every(({ frozenUntil }) => frozenUntil > 0);
    const cue = isWaiting && successors < MAX_SUCCESSORS ? setting.cue(world) : undefined;
    const options = able.length + late.length + (cue === undefined ? 0 : 1);
    const chosen = options === 0 ? undefined : decide(options);
    if (chosen === undefined) return false;
    const actor = able[chosen];
    const [straggler] = actor === undefined ? late.splice(chosen - able.length, 1) : [];
    if (actor !== undefined) await move(actor);
    else if (straggler !== undefined) happen(straggler.name, straggler.request, 'arrives late');
    else if (cue !== undefined) {
      successors += 1;
      await move(enter(cue));
    }
    return true;
  }

  return {
    world,
    /** The violations found so far. */
    problems: (): readonly string[] => problems,
    /** Restores a snapshot, so that its choice can be made differently. */
    async goTo(moment: Moment): Promise<void> {
      ({ faults, successors } = moment);
      late = [...moment.late];
      actors = moment.lives.map(actorOf);
      isCut = false;
      problems = [];
      for (const actor of actors) await actor.live();
      world.state = moment.state;
      const mover = actors[moment.mover ?? -1];
      if (mover !== undefined) await move(mover);
    },
    /** Runs until no choices remain. */
    async playChoices(): Promise<void> {
      while (problems.length === 0 && !isCut && (await playOne()));
    },
    /** Runs the remaining automatic actions sequentially and without faults, until nothing is left to do. */
    async playToRest(): Promise<void> {
      faults = 0;
      for (let cues = 0; problems.length === 0; cues += 1) {
        const cue = setting.cue(world);
        if (cue === undefined) return;
        if (cues === MAX_CUES) problems.push('I4: the history does not terminate');
        const actor = enter(cue);
        while (actor.phase !== 'over' && problems.length === 0) await move(actor);
      }
    },
  };
}

const NO_FAULT = ['none'] as const;

const nameOfMoment = (parts: readonly unknown[], actors: readonly Actor[], late: readonly Late[]): string =>
  hash(
    'md5',
    [
      ...parts,
      ...actors.map(({ name, phase, frozenUntil, held, heard }) =>
        phase === 'over' ? name : `${name} ${frozenUntil} ${heard} ${held === undefined ? '' : textOf(held)}`,
      ),
      ...late.map(({ name, request }) => `${name} ${request.action} ${request.about}`),
    ].join('\n'),
  );

function textOf({ value, error }: RequestResult): string {
  if (!(error instanceof Error)) return digestOf(value);
  const { Item: item, CancellationReasons: reasons } = error as {
    readonly Item?: object;
    readonly CancellationReasons?: object;
  };
  return `${error.name} ${digestOf(item)} ${digestOf(reasons)}`;
}
