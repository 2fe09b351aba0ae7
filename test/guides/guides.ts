/** The list of guides. Each command block of a guide is either run, or marked with the reason why it is not run. */

/** The guides, in the order in which a user would read them. Each guide runs in its own namespace. */
export const GUIDES = [
  "README.md",
  "docs/quickstart.md",
  "docs/sizing.md",
  "docs/adoption.md",
  "docs/from-sentinel.md",
  "docs/monitoring.md",
  "docs/production.md",
  "docs/command-line.md",
  "docs/tls.md",
  "docs/password.md",
  "docs/recovery.md",
  "docs/backup.md",
  "docs/archive.md",
  "docs/gitops.md",
  "docs/install.md",
  "docs/troubleshooting.md",
  "docs/runbooks.md",
  "docs/tenants.md",
  // Must be last, because it removes redis-ha and installs it again.
  "docs/upgrade.md",
] as const;

/** The guides that test/e2e/guides.test.ts runs. The other guides take minutes, so only `npm run suite -- guides` runs them. */
export const IN_FULL_RUN = ["docs/quickstart.md", "docs/backup.md", "docs/archive.md", "docs/upgrade.md"] as const;

/** The guides that need the S3 store of scripts/driver/store.ts. */
export const WITH_STORE: readonly string[] = ["docs/archive.md"];
