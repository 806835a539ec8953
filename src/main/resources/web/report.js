// Copies an error report that the user can send to the app's owner.

/**
 * @param {string} title of the app
 * @param {Element} shown contains the app's error message
 * @return {Promise<boolean>} whether the report was copied
 */
export async function copyReport(title, shown) {
  try {
    await navigator.clipboard.writeText(`${title}, ${new Date().toLocaleString()}\n${shown.textContent}`);
    return true;
  } catch {
    // The clipboard is unavailable in frames and without HTTPS. The user can still copy the selected text.
    getSelection()?.selectAllChildren(shown);
    return false;
  }
}
