// A minimal BroadcastChannel for stream.js, for browsers such as Safari before 15.4. It reaches the other tabs through
// storage events.

export class KeptChannel {
  /** @param {string} name */
  constructor(name) {
    this.name = name;
    this.kept = localStorage;
    /** @type {((event: { data: any }) => void) | null} */
    this.onmessage = null;
    /** @param {StorageEvent} event */
    this.pass = ({ key, newValue }) => key === name && newValue && this.onmessage?.({ data: JSON.parse(newValue) });
    addEventListener("storage", this.pass);
  }

  /** @param {any} words */
  postMessage(words) {
    this.kept.setItem(this.name, JSON.stringify(words));
    this.kept.removeItem(this.name); // An identical message must trigger another event.
  }

  close() {
    removeEventListener("storage", this.pass);
  }
}
