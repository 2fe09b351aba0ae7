/**
 * The page's paths on the admin port. The page itself uses relative addresses, so it works behind any proxy with a path
 * prefix.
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
