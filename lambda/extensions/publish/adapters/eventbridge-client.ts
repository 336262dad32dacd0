/**
 * The parts of the EventBridge client that Oncehook uses. The runtime's build gives them a chunk of their own, which a
 * function without a bus leaves out.
 */
export { DescribeEventBusCommand, EventBridgeClient, PutEventsCommand } from '@aws-sdk/client-eventbridge';
