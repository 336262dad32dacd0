/** IAM's denials, with names as long as those that CloudFormation generates. */
import { sdkError } from './protocol.ts';

const ROLE = `arn:aws:sts::111122223333:assumed-role/${'r'.repeat(64)}/${'f'.repeat(64)}`;
const POLICY = 'arn:aws:organizations::444455556666:policy/o-a1b2c3d4e5/service_control_policy/p-a1b2c3d4';

/** The part of the message that a log must keep. */
export const denialOf = (action: string): string =>
  `${action} on resource: arn:aws:any:eu-central-1:111122223333:${'n'.repeat(64)} with an explicit deny in a service control policy`;

export const deniedMessage = (action: string): string =>
  `User: ${ROLE} is not authorized to perform: ${denialOf(action)}: ${POLICY}`;

export const denied = (action: string, name = 'AccessDeniedException'): Error =>
  sdkError(name, { message: deniedMessage(action), $fault: 'client' });
