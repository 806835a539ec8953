// Shows announcements above an app's toolbar (bar.js) until the user dismisses them.
const AWAY = "carrel.notices.away";
const MAX = 20; // Older announcements have expired.
let away = putAway();
let shown = "";

/**
 * The same text with another end time counts as a new announcement.
 * @param {{ text: string, until?: string }} notice
 */
function nameOf({ text, until = "" }) {
  return `${until} ${text}`;
}

/**
 * @param {ShadowRoot} root of the bar
 * @param {{ text: string, translations?: Record<string, string>, kind: string, until?: string }[]} notices
 * @param {string} language
 * @param {string} close the label of the dismiss button
 */
export function tell(root, notices, language, close) {
  const left = notices.filter((notice) => !away.includes(nameOf(notice)));
  const now = JSON.stringify(left);
  if (now === shown) return; // A screen reader would read the text again.
  shown = now;
  root.querySelector(".told")?.remove();
  if (left.length === 0) return;
  const box = document.createElement("div");
  box.className = "told";
  box.setAttribute("role", "status");
  for (const notice of left) {
    const { text, translations, kind } = notice;
    const line = document.createElement("p");
    line.className = kind;
    const button = document.createElement("button");
    button.type = "button";
    button.textContent = "×";
    button.setAttribute("aria-label", close);
    button.onclick = () => {
      away = [nameOf(notice), ...away].slice(0, MAX);
      keep();
      tell(root, notices, language, close);
    };
    line.append(translations?.[language] ?? text, button);
    box.append(line);
  }
  root.append(box);
}

/** @return {string[]} */
function putAway() {
  try {
    return JSON.parse(localStorage.getItem(AWAY) || "[]");
  } catch {
    return [];
  }
}

function keep() {
  try {
    localStorage.setItem(AWAY, JSON.stringify(away));
  } catch {
    // Without storage, the dismissal lasts until the page is reloaded.
  }
}
