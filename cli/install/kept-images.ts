/** Chooses the two images of `redis-ha install`, so that a second run does not undo the first. Pure. */
import type { Deployment, KubeObject } from "../../kube/types.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { variablesOf } from "../archive/group.ts";
import { Problem } from "../exit.ts";
import { BOOT_IMAGE_VARIABLE } from "./manifests.ts";

export interface Images {
  readonly image?: string | undefined;
  readonly bootImage?: string | undefined;
}

/** Images with the version of redis-ha that they contain. */
export interface Versioned extends Images {
  /** undefined: not known */
  readonly version: string | undefined;
}

/** No registry has the images of this name, which the manifests of the sources use. They can only be loaded into the nodes. */
export const NO_REGISTRY = "registry.invalid";

export const isPlaceholder = (image: string | undefined): boolean => image?.startsWith(`${NO_REGISTRY}/`) === true;

export function imagesOf(webhook: KubeObject | undefined): Images {
  const container = (webhook as Deployment | undefined)?.spec?.template.spec?.containers[0];
  return { image: container?.image, bootImage: variablesOf(container)[BOOT_IMAGE_VARIABLE] };
}

/**
 * An image that is undefined in the result is the program's own.
 * @throws Problem if an image from a registry would be replaced by one that no node can pull
 */
export function chooseImages(given: Images, installed: Versioned, program: Versioned): Images {
  const choose = (key: keyof Images): string | undefined => {
    const present = installed[key];
    if (given[key] !== undefined || present === undefined || isPlaceholder(present)) return given[key];
    if (installed.version === program.version) return present;
    if (isPlaceholder(program[key])) throw new Problem(refusal(installed, program));
    return undefined;
  };
  return { image: choose("image"), bootImage: choose("bootImage") };
}

function refusal({ image = "", bootImage = "", version }: Versioned, program: Versioned): string {
  const registry = image.includes("/") && !isPlaceholder(image) ? image.slice(0, image.lastIndexOf("/")) : "HOST/PATH";
  return [
    `the cluster runs ${version === undefined ? "an unknown version of redis-ha" : `redis-ha ${version}`} from ${image}, and this program knows no images of ${program.version}. Nothing was changed`,
    `to build, push and install them: ${ADVICE.buildAndInstall(registry).text}`,
    version === undefined
      ? `if the installed images have that version: ${ADVICE.keepImages(image, bootImage).text}`
      : "if a registry has them already, name them with --image and --boot-image",
  ].join("\n");
}
