/** The configuration of VitePress. scripts/site/main.ts writes the pages and settings.json. */
import { readFileSync } from "node:fs";
import { slug } from "github-slugger";

const { sidebar, ...paths } = JSON.parse(readFileSync(new URL("../dist/settings.json", import.meta.url), "utf8"));

export default {
  ...paths,
  title: "redis-ha",
  description: "Highly available Redis and Valkey on Kubernetes",
  // The same anchors as on GitHub, so that a link works in both places.
  markdown: { anchor: { slugify: slug } },
  themeConfig: {
    sidebar,
    search: { provider: "local" },
    nav: [
      { text: "Changelog", link: "/CHANGELOG" },
      { text: "Contributing", link: "/CONTRIBUTING" },
    ],
  },
};
