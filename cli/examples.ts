/** The examples in the help of each command, and in docs/reference/commands.md. */

export type Example = readonly [purpose: string, command: string];

export const EXAMPLES: Readonly<Record<string, readonly Example[]>> = {
  status: [
    ["List the groups of all namespaces", "redis-ha status -A"],
    ["Watch one group", "redis-ha status cache --watch"],
    ["Print the group of a Deployment as JSON", "redis-ha status deploy/cache -o json"],
  ],
  cli: [
    ["Open an interactive session", "redis-ha cli cache"],
    ["Run one command", "redis-ha cli cache get greeting"],
    ["Pass options to the client, on a replica", "redis-ha cli cache --pod cache-1 -- --bigkeys"],
  ],
  logs: [
    ["Show what happened in the last ten minutes", "redis-ha logs cache --since 10m"],
    ["Follow the decisions of the handlers and the sentinels", "redis-ha logs cache -f -c handlers -c sentinel"],
  ],
  report: [
    ["Write a report into the current folder", "redis-ha report cache"],
    ["Include only the last hour's logs", "redis-ha report cache report.json --since 1h"],
  ],
  switchover: [
    ["Move the master role to the best replica", "redis-ha switchover cache"],
    ["Move it to a certain pod, without a question", "redis-ha switchover cache --to cache-1 --yes"],
  ],
  restart: [
    ["Replace the pods of one group", "redis-ha restart cache"],
    ["See which groups have pods of an older redis-ha", "redis-ha restart -A --outdated --dry-run"],
  ],
  history: [["Show each change of master with its steps", "redis-ha history cache --steps"]],
  backup: [
    ["Save the current data", "redis-ha backup cache cache.rdb"],
    ["Save the data of ten minutes ago, from the archive", "redis-ha backup cache before.rdb.gz --to 10m"],
  ],
  restore: [
    ["Bring back the deleted carts, while writes go on", "redis-ha restore cache --to 10m --keys 'cart:*'"],
    ["Load an RDB file", "redis-ha restore cache cache.rdb"],
    ["Preview a return to ten minutes ago", "redis-ha restore cache --to 10m --dry-run"],
  ],
  undo: [
    ["Revert what a job did to the carts", "redis-ha undo cache --since 14:30:00 --until 14:30:20 --keys 'cart:*'"],
    ["Preview an undo of the last ten minutes", "redis-ha undo cache --since 10m --until latest --dry-run"],
  ],
  archive: [
    ["Show which times can be restored", "redis-ha archive cache"],
    ["Find the unusual writes of the last three hours", "redis-ha archive cache --find --since 3h"],
    ["Check every object of an archive, without a cluster", "redis-ha archive s3://backups/cache --verify"],
  ],
  dashboard: [["Serve the status page on a fixed local port", "redis-ha dashboard --port 8080 --no-open"]],
  doctor: [
    ["Check the installation and all groups", "redis-ha doctor -A"],
    ["Check the installation and one group", "redis-ha doctor cache"],
    ["Check a cluster that does not have redis-ha yet", "redis-ha doctor --before-install"],
  ],
  explain: [
    ["See whether the Redis of a manifest would become a group", "redis-ha explain redis.yaml"],
    ["Show a running group's added parts and settings", "redis-ha explain cache --verbose --settings"],
  ],
  inject: [["Add the annotation to a manifest, and apply it", "redis-ha inject --cluster cache redis.yaml | kubectl apply -f -"]],
  uninject: [["Print a manifest without the parts of redis-ha", "redis-ha uninject redis.yaml"]],
  promote: [
    ["See what promoting this pod would lose", "redis-ha promote cache cache-1 --dry-run"],
    ["Make a standby or an import writable", "redis-ha promote cache"],
  ],
  images: [
    ["Print the commands that build and push the images", "redis-ha images --registry registry.example.org/team"],
    ["Build and install in a local cluster", "redis-ha images --run"],
  ],
  install: [
    ["Install or upgrade, with the node agent", "redis-ha install --node-agent"],
    ["Write the manifests to a file instead", "redis-ha install --dry-run > redis-ha.yaml"],
  ],
  uninstall: [["Remove redis-ha, after a question", "redis-ha uninstall"]],
  completion: [["Set up bash", "redis-ha completion bash >> ~/.bash_completion"]],
  version: [
    ["Show all versions", "redis-ha version"],
    ["Do not contact a cluster", "redis-ha version --client"],
  ],
  serve: [["Run only the handlers", "redis-ha serve --no-webhook"]],
};

/** The examples of a command as lines of a shell script. */
export const exampleLines = (command: string): string[] =>
  (EXAMPLES[command] ?? []).flatMap(([purpose, line], index) => [...(index === 0 ? [] : [""]), `# ${purpose}`, line]);
