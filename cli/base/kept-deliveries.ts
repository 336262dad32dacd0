/** The number of outcomes that the emulator keeps for the console, whose Events view shows older events. */
export const KEPT_DELIVERIES = 100;
