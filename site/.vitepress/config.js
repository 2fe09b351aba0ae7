/** The configuration of VitePress. scripts/site/main.ts writes the pages and settings.json. */
import { readFileSync } from "node:fs";
import { slug } from "github-slugger";

const { sidebar, ...paths } = JSON.parse(readFileSync(new URL("../dist/settings.json", import.meta.url), "utf8"));

/** Turns each block of Mermaid into the component of theme/index.js. */
function diagrams({ renderer, utils }) {
  const { fence } = renderer.rules;
  renderer.rules.fence = (tokens, index, ...rest) => {
    const { info, content } = tokens[index];
    return info === "mermaid" ? `<Diagram source="${utils.escapeHtml(content)}" />` : fence(tokens, index, ...rest);
  };
}

export default {
  ...paths,
  title: "redis-ha",
  description: "Highly available Redis and Valkey on Kubernetes",
  // The same anchors as on GitHub, so that a link works in both places.
  markdown: { anchor: { slugify: slug }, config: diagrams },
  // Mermaid measures its labels without the theme's line height, so the labels must be drawn without it too.
  head: [["style", {}, ".vp-doc .diagram p { line-height: inherit }"]],
  themeConfig: {
    sidebar,
    search: { provider: "local" },
    nav: [
      { text: "Changelog", link: "/CHANGELOG" },
      { text: "Contributing", link: "/CONTRIBUTING" },
    ],
  },
};
