/** The parts of the chart's templates that place and label the pods of redis-ha. scripts/manifests/chart.ts puts them in place. */

const lines = (...all: string[]): string => `${all.join("\n")}\n`;

/** Writes a map or a list from the values at this indentation, or nothing if it is empty. */
export function inserted(value: string, indent: number): string {
  const space = " ".repeat(indent);
  return lines(`${space}{{- with ${value} }}`, `${space}{{- toYaml . | nindent ${indent} }}`, `${space}{{- end }}`);
}

/** Replaces each match. A manifest without one has changed, and would silently ignore a value. */
function replaced(text: string, place: RegExp, replacement: (...found: string[]) => string): string {
  if (text.search(place) < 0) throw new Error(`a manifest no longer matches ${place}: change scripts/manifests/chart-pods.ts`);
  return text.replace(place, replacement);
}

/** Adds `podLabels` and `podAnnotations`. An annotation of the user replaces a default of the same name. */
export const withPodMetadata = (workload: string): string =>
  replaced(workload, /^ {6}annotations:\n((?: {8}\S.*\n)+)/m, (_, annotations = "") => {
    const defaults = annotations.replaceAll(/^ {8}([\w./-]+): .*$/gm, (line, key) =>
      [`        {{- if not (hasKey (.Values.podAnnotations | default dict) "${key}") }}`, line, "        {{- end }}"].join("\n"),
    );
    // In each manifest, the labels of the pod template end where its annotations begin.
    return `${inserted(".Values.podLabels", 8)}      annotations:\n${defaults}${inserted(".Values.podAnnotations", 8)}`;
  });

/** Adds `affinity` and `tolerations` to the Deployment of the webhook or the handlers. */
export function withPlacement(deployment: string): string {
  const withAffinity = replaced(
    deployment,
    /^ {6}affinity:\n((?: {8}.*\n)+)/m,
    (_, overZones) =>
      `      affinity:\n${inserted(".Values.affinity", 8)}        {{- if not (.Values.affinity).podAntiAffinity }}\n${overZones}        {{- end }}\n`,
  );
  // The user's come first, because Kubernetes takes the time of the first toleration that matches a taint.
  return replaced(withAffinity, /^ {6}tolerations:\n/m, (key) => key + inserted(".Values.tolerations", 8));
}

/** Adds `nodeSelector`, `tolerations` and `resources` of `nodeAgent`. The manifest's own stay for the values of an older chart. */
export function withAgentPlacement(daemonSet: string): string {
  const valueOrDefault = (text: string, key: string, kind: "slice" | "map", indent: number): string => {
    const space = " ".repeat(indent);
    return replaced(text, new RegExp(`^( {${indent - 2}}${key}:\\n)((?:${space}.*\\n)+)`, "m"), (_, heading, byDefault) =>
      [
        `${heading}${space}{{- if kindIs "${kind}" .Values.nodeAgent.${key} }}`,
        `${space}{{- toYaml .Values.nodeAgent.${key} | nindent ${indent} }}`,
        `${space}{{- else }}`,
        `${byDefault}${space}{{- end }}\n`,
      ].join("\n"),
    );
  };
  const withSelector = replaced(
    daemonSet,
    /^ {8}kubernetes.io\/os: linux\n/m,
    (line) => line + inserted('omit (.Values.nodeAgent.nodeSelector | default dict) "kubernetes.io/os"', 8),
  );
  return valueOrDefault(valueOrDefault(withSelector, "tolerations", "slice", 8), "resources", "map", 12);
}
