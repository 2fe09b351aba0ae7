/**
 * The paths of the status page on the admin port. The page uses relative URLs, so it also works behind a proxy that
 * adds a path prefix.
 */
export const PAGE_PATH = {
  html: "/",
  script: "/page/app.js",
  style: "/page/style.css",
  icon: "/page/icon.svg",
  stream: "/page/stream",
} as const;

/** The entries of PAGE_PATH that are files. */
export const PAGE_FILES = [PAGE_PATH.html, PAGE_PATH.script, PAGE_PATH.style, PAGE_PATH.icon] as const;
