/** The flags that Sentinel reports (sentinel.c, addReplySentinelRedisInstance). Pure. */

const FLAGS = [
  ...["master", "slave", "sentinel", "s_down", "o_down", "disconnected", "master_down", "failover_in_progress"],
  ...["promoted", "reconf_sent", "reconf_inprog", "reconf_done", "force_failover", "script_kill_sent", "master_reboot"],
];

/** The known flags in a text such as `master,s_down`. Returns the strings of FLAGS, not copies, to save memory. */
export const knownFlags = (text: string): readonly string[] => FLAGS.filter((flag) => `,${text},`.includes(`,${flag},`));
