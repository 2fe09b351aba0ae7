import { env } from "node:process";

/** A user's shell has neither the variables nor the folders that `npm test` adds. */
export const usersEnv = {
  ...Object.fromEntries(Object.entries(env).filter(([name]) => !/^npm_(package|lifecycle|config_(local_)?prefix)/.test(name))),
  PATH: env.PATH?.split(":")
    .filter((folder) => !folder.includes("node_modules"))
    .join(":"),
};
