/** The pieces of advice that change something, and that no test follows. Each entry says why. */
import type { AdviceName } from "../../model/advice/catalogue.ts";

const BY_PROVIDER = "each provider does this in its own way";
const OF_USER = "it changes another program of the user";
const ONE_MACHINE =
  "the nodes of a test cluster share the memory, the disk and the processes of one machine, so none can run short";
const NO_OOM_REASON = "the test cluster's runtime does not reliably report a kill for lack of memory as OOMKilled";
const BEFORE_INSTALL = "it is printed before the installation, and has no cause that could end";

export const UNFOLLOWED: Readonly<Partial<Record<AdviceName, string>>> = {
  defragment: "the test cluster's redis:7 is Debian's build, which cannot defragment",
  dropPasswordForSync: "the clients must work without their password meanwhile, which changes other programs of the user",
  upgradeCluster: BY_PROVIDER,
  upgradeNodes: BY_PROVIDER,
  addLinuxNode: BY_PROVIDER,
  useThreeNodes: BY_PROVIDER,
  enableApis: BY_PROVIDER,
  useMorePlaces: BY_PROVIDER,
  provideNode: BY_PROVIDER,
  bringNodeBack: BY_PROVIDER,
  provideNodeOfVolume: BY_PROVIDER,
  setClientTimeouts: OF_USER,
  connectAnew: OF_USER,
  useClusterIp: OF_USER,
  restartApplication: OF_USER,
  writeThroughService: OF_USER,
  findSelectorWriter: OF_USER,
  findWhatUndoesMove: OF_USER,
  removeSelector: OF_USER,
  requestMoreMemory: ONE_MACHINE,
  requestMemoryAndLimitData: ONE_MACHINE,
  allowMoreProcesses: ONE_MACHINE,
  makeRoomOnVolume: ONE_MACHINE,
  raiseInjectedMemory: NO_OOM_REASON,
  raiseContainerMemory: NO_OOM_REASON,
  rehearseAfterInstall: BEFORE_INSTALL,
  installWithImages: BEFORE_INSTALL,
  synchronizeClocks: "all nodes of a test cluster have the clock of one machine",
  askAdministrator: "it asks a person",
  admitHandlersToMesh: "the test cluster has no service mesh",
  excludeGuardFromMesh: "the test cluster has no service mesh",
  pinOwnImages: "the test cluster's nodes get their images from files, and not from a registry that knows digests",
  buildAndInstall: "it needs Docker; test/install/deploy.test.ts runs the same with buildah",
  keepImages: "it needs a registry, and handlers that give no answer; test/install/package.test.ts runs these flags",
  upgradePlainRedis: "the test cluster has no image of a Redis older than 6.2",
  giveUpUser: "each newer server of the test cluster knows all rules of the older ones",
  giveEachPodAClaim: "the test cluster's volumes are folders, which are not attached to a node",
  deleteClaimKeepVolume: "the test cluster's provisioner gives each claim its own folder",
  freePodForClaim: "a pool gives its newest claim to the first pod, so only a race brings this state about",
  restartWebhook: "a running webhook replaces an expired CA at once, so only a defect brings this state about",
  restartForSecrets: "the handlers know the present and the former password; the runbook's test replaces a pod in the same way",
  runFewerPods: "it needs more pods than two processors can run",
  letReplicaCatchUp: "it needs a replica that is steadily slower than its master, which depends on the machine",
  allowMoreEphemeralStorage: "it only prevents the next eviction, and has no command",
  raisePodPriority: "it only prevents the next preemption, and has no command",
  moveReplicaByHand: "it needs an installation that may not read nodes; the handlers make the same move in spread.test.ts",
  raiseReplicaBuffer: "its values are an example; the test of setReplicaBuffer sends the same command",
  letSentinelsReachMaster: "it lists causes, which the tests of addNetworkPolicy and allowMoreClients remove",
  allowMove: "the test of addReplica lowers the same annotation, and spread.test.ts has the move",
};
