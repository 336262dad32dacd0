import { Annotations } from 'aws-cdk-lib';
import type { Construct } from 'constructs';
import type { SourceDescription } from '../../lambda/authoring/describe-entry.ts';

/**
 * Warns of what a source is allowed to declare and should not without meaning it.
 *
 * @param keepsData whether the data outlive the stack: real events are due there.
 */
export function warnOfSources(scope: Construct, sources: readonly SourceDescription[], keepsData: boolean): void {
  for (const { name, provider, onFailure, typesWithTies } of sources) {
    if (onFailure === 'ask-provider') {
      Annotations.of(scope).addWarningV2(
        `oncehook:ask-provider:${name}`,
        `Source "${name}": with onFailure 'ask-provider' an event whose handler fails is in no queue of yours. That it ` +
          `is not lost is then a promise of ${provider.name}, for as long as it sends again.`,
      );
    }
    if (keepsData && provider.testMode) {
      Annotations.of(scope).addWarningV2(
        `oncehook:test-mode:${name}`,
        `Source "${name}" takes events of ${provider.name}'s test mode alone and refuses live ones. Say ` +
          `${provider.name}({ mode: 'live' }) where it goes live.`,
      );
    }
    for (const type of typesWithTies) {
      Annotations.of(scope).addWarningV2(
        `oncehook:tie:${name}:${type}`,
        `Source "${name}", event type "${type}": the sequence looks like a time in whole seconds. Of two changes within ` +
          "one second the later one is dropped; with tie: 'apply' both are applied.",
      );
    }
  }
}
