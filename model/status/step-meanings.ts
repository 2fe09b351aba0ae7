/** Explains the steps of a change of master, for the page and the command line. */

const MEANING: Readonly<Record<string, string>> = {
  detected: "the master's death was proven",
  voted: "a majority of the sentinels voted",
  promoted: "the new master takes writes",
  agreed: "the sentinels accepted the new master",
  patched: "the Service selects the new master",
  endpoint: "the new address is behind the Service",
  paused: "writes are paused",
  equal: "the new master has every write",
  demoted: "the old master follows the new one",
  routed: "new connections lead to the new master",
  cut: "old connections were cut",
  asked: "Sentinel was asked for the failover",
  attached: "the other replicas follow the new master",
};

export const meaningOf = (step: string): string => MEANING[step] ?? step;
