// Keeps the portal's tabs in step when the user signs out or signs in again.

const room = "BroadcastChannel" in window ? new BroadcastChannel("carrel-signed-in") : undefined;

/** @param {boolean} isIn whether a user is signed in now */
export function tell(isIn) {
  room?.postMessage(isIn);
}

/**
 * @param {boolean} isIn the state to wait for
 * @param {() => void} then
 */
export function when(isIn, then) {
  room?.addEventListener("message", ({ data }) => data === isIn && then());
}
