/** `npm run deploy` builds the program, and then does what `redis-ha images --run` does. */
import { imagesCommand } from "../../cli/install/images-command.ts";
import { step } from "../cluster/progress.ts";
import { release } from "./for-image.ts";

await imagesCommand()
  .name("npm run deploy --")
  .description("Builds the two images, and installs redis-ha in the cluster of your kubeconfig. --run is implied.")
  .hook("preAction", async () => void (await step("build the program", () => release())))
  .parseAsync(["--run", ...process.argv.slice(2)], { from: "user" });
