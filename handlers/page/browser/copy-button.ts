/** Buttons that copy a command. */

/** How long a button shows the result, in ms. */
const SHOWN_MS = 1600;

/** Copies an element's `data-copy` text on a click. This also works for elements that are added to `root` later. */
export function copyOnClick(root: Document): void {
  root.addEventListener("click", (event) => {
    const button = event.target instanceof Element ? event.target.closest("[data-copy]") : null;
    if (button === null) return;
    const text = button.getAttribute("data-copy") ?? "";
    copy(text).then(
      () => flash(button, "Copied"),
      // The clipboard is not available (no secure context, or not allowed): select the text, so that the user can copy
      // it.
      () => flash(button, select(button) ? "Press Ctrl+C" : "Select it by hand"),
    );
  });
}

async function copy(text: string): Promise<void> {
  await navigator.clipboard.writeText(text);
}

function select(button: Element): boolean {
  const code = button.parentElement?.querySelector("code");
  const selection = getSelection();
  if (code == null || selection === null) return false;
  selection.selectAllChildren(code);
  return true;
}

/** Shows the text on the button for a moment, and in the live region for screen readers. */
function flash(button: Element, text: string): void {
  const liveRegion = document.getElementById("told");
  if (liveRegion !== null) liveRegion.textContent = text;
  button.setAttribute("data-flash", text);
  setTimeout(() => button.removeAttribute("data-flash"), SHOWN_MS);
}
