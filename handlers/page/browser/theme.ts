/** Selects the light or dark theme. The page follows the system's setting until the user chooses a theme. */

/** The key of the user's choice in localStorage. */
const KEY = "redis-ha-theme";

const dark = matchMedia("(prefers-color-scheme: dark)");

export function startTheme(button: HTMLElement): void {
  const show = (): void => {
    const current = stored() ?? (dark.matches ? "dark" : "light");
    document.documentElement.setAttribute("data-theme", current);
    const other = current === "dark" ? "light" : "dark";
    button.textContent = current === "dark" ? "Light" : "Dark";
    button.setAttribute("aria-label", `Switch to ${other} colours`);
    button.setAttribute("data-next", other);
  };
  button.addEventListener("click", () => {
    store(button.getAttribute("data-next") ?? "light");
    show();
  });
  dark.addEventListener("change", show);
  show();
}

/** The user's choice in memory, as a fallback if the browser blocks localStorage. */
let chosen: string | undefined;

function stored(): string | undefined {
  try {
    return localStorage.getItem(KEY) ?? chosen;
  } catch {
    return chosen;
  }
}

function store(theme: string): void {
  chosen = theme;
  try {
    localStorage.setItem(KEY, theme);
  } catch {
    // No storage: `chosen` keeps the value.
  }
}
