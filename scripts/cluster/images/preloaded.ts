/** The images of all supported servers. Each node of the test cluster has these images from the start. */
export const IMAGES = [
  "docker.io/library/redis:7",
  "docker.io/library/redis:8",
  "docker.io/valkey/valkey:8",
  "docker.io/valkey/valkey:9",
];
