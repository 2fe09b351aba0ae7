/**
 * A reason is one word that says why redis-ha acts or waits. The same word appears in the Event, the log line, the
 * metric's label and the output of `redis-ha status`. A reason that halts a group must also be in HALTED.
 */
export const REASON = {
  // webhook and certificates
  NotInjected: "NotInjected",
  CertificateCreated: "CertificateCreated",
  CertificateRenewed: "CertificateRenewed",
  CertificateRepaired: "CertificateRepaired",
  // objects of a group
  SecretCreated: "SecretCreated",
  SecretRestored: "SecretRestored",
  PasswordCopied: "PasswordCopied",
  HaltedSecretMissing: "HaltedSecretMissing",
  PasswordChanging: "PasswordChanging",
  PasswordChanged: "PasswordChanged",
  PasswordNotChanged: "PasswordNotChanged",
  PasswordOptional: "PasswordOptional",
  LoginsRefused: "LoginsRefused",
  PasswordSetAtRunTime: "PasswordSetAtRunTime",
  AccessWidened: "AccessWidened",
  UsersChanged: "UsersChanged",
  GroupCertificateRenewed: "GroupCertificateRenewed",
  GroupCertificateStale: "GroupCertificateStale",
  GroupCertificateUnusable: "GroupCertificateUnusable",
  TlsProcessFailed: "TlsProcessFailed",
  ServiceCreated: "ServiceCreated",
  NetworkPolicyChanged: "NetworkPolicyChanged",
  NetworkPolicyRefused: "NetworkPolicyRefused",
  DisruptionBudgetChanged: "DisruptionBudgetChanged",
  ServiceTypeChanged: "ServiceTypeChanged",
  ServiceTypeRefused: "ServiceTypeRefused",
  ServiceTakenOver: "ServiceTakenOver",
  ServiceGivenBack: "ServiceGivenBack",
  ServiceRepaired: "ServiceRepaired",
  ServiceUnusable: "ServiceUnusable",
  ServiceHeadless: "ServiceHeadless",
  AliasDeleted: "AliasDeleted",
  WritesAtReplica: "WritesAtReplica",
  ScriptsMissing: "ScriptsMissing",
  HaltedServiceMissing: "HaltedServiceMissing",
  HaltedInvalidSettings: "HaltedInvalidSettings",
  HaltedTlsSuspended: "HaltedTlsSuspended",
  NamespaceOverBudget: "NamespaceOverBudget",
  RightsMissing: "RightsMissing",
  ObjectNotWritten: "ObjectNotWritten",
  StartRefused: "StartRefused",
  CannotSave: "CannotSave",
  InvalidSettings: "InvalidSettings",
  SettingsDiffer: "SettingsDiffer",
  InvalidReply: "InvalidReply",
  // route
  MasterRouted: "MasterRouted",
  SelectorRepaired: "SelectorRepaired",
  ConnectionsCut: "ConnectionsCut",
  EndpointsLate: "EndpointsLate",
  PodGivenUp: "PodGivenUp",
  // bootstrap and recovery
  RecordRestored: "RecordRestored",
  HaltedRecordMissing: "HaltedRecordMissing",
  WaitingForPods: "WaitingForPods",
  Bootstrapped: "Bootstrapped",
  Recovered: "Recovered",
  WaitingForLastMaster: "WaitingForLastMaster",
  HaltedManualRecovery: "HaltedManualRecovery",
  HaltedDataMissing: "HaltedDataMissing",
  HaltedScaledDown: "HaltedScaledDown",
  HaltedFilesDamaged: "HaltedFilesDamaged",
  HaltedSourcesDiffer: "HaltedSourcesDiffer",
  HaltedSourceEmptied: "HaltedSourceEmptied",
  SourcePassedOver: "SourcePassedOver",
  StartedAnew: "StartedAnew",
  PromotedByPerson: "PromotedByPerson",
  RequestRefused: "RequestRefused",
  Adopting: "Adopting",
  Adopted: "Adopted",
  AdoptionBlocked: "AdoptionBlocked",
  CarriedOver: "CarriedOver",
  NotCarriedOver: "NotCarriedOver",
  ScaledUp: "ScaledUp",
  DeadlineRenewed: "DeadlineRenewed",
  ClaimCreated: "ClaimCreated",
  ClaimAssigned: "ClaimAssigned",
  ClaimEnlarged: "ClaimEnlarged",
  ClaimUnavailable: "ClaimUnavailable",
  // archive and restore
  ArchiveRecording: "ArchiveRecording",
  ArchiveNoReplica: "ArchiveNoReplica",
  ArchiveFailing: "ArchiveFailing",
  ArchiveGap: "ArchiveGap",
  ArchiveShared: "ArchiveShared",
  ArchiveWarning: "ArchiveWarning",
  CheckingArchive: "CheckingArchive",
  ArchiveUnreachable: "ArchiveUnreachable",
  HaltedArchiveRefused: "HaltedArchiveRefused",
  ReplacingData: "ReplacingData",
  Restoring: "Restoring",
  Restored: "Restored",
  RestoreFailed: "RestoreFailed",
  Following: "Following",
  // failover
  MasterDead: "MasterDead",
  FailedOver: "FailedOver",
  FailoverBySentinel: "FailoverBySentinel",
  FailoverImpossible: "FailoverImpossible",
  WaitingForSentinel: "WaitingForSentinel",
  WaitingForReplica: "WaitingForReplica",
  // handover
  WorkersDismissed: "WorkersDismissed",
  HandoverStarted: "HandoverStarted",
  HandedOver: "HandedOver",
  HandoverAborted: "HandoverAborted",
  HandoverImpossible: "HandoverImpossible",
  // fence
  MasterPaused: "MasterPaused",
  GuardPaused: "GuardPaused",
  MasterSteppedDown: "MasterSteppedDown",
  MasterResumed: "MasterResumed",
  StaleMasterFenced: "StaleMasterFenced",
  WritesLost: "WritesLost",
  FilesKept: "FilesKept",
  FilesDropped: "FilesDropped",
  // attach
  ReplicaAttached: "ReplicaAttached",
  ReplicaConfigured: "ReplicaConfigured",
  CopyFailed: "CopyFailed",
  CopyPostponed: "CopyPostponed",
  CopyBrokenOff: "CopyBrokenOff",
  BufferResized: "BufferResized",
  WritesWithoutCopy: "WritesWithoutCopy",
  ReplicasBusy: "ReplicasBusy",
  SettingsCopied: "SettingsCopied",
  SettingRefused: "SettingRefused",
  UsersCopied: "UsersCopied",
  UsersNotCopied: "UsersNotCopied",
  UserRefused: "UserRefused",
  UserConflict: "UserConflict",
  UsersNotStored: "UsersNotStored",
  // sentinels
  SentinelConfigured: "SentinelConfigured",
  AnnouncedWithoutHello: "AnnouncedWithoutHello",
  SentinelSlotGiven: "SentinelSlotGiven",
  PodWrittenOff: "PodWrittenOff",
  PodNotReplaced: "PodNotReplaced",
  SentinelGhostForgotten: "SentinelGhostForgotten",
  QuorumLost: "QuorumLost",
  QuorumRestored: "QuorumRestored",
  // other controllers
  ScaledDown: "ScaledDown",
  ForeignReplica: "ForeignReplica",
  ForeignServerConverted: "ForeignServerConverted",
  ArgoCdOutOfSync: "ArgoCdOutOfSync",
  // what the group survives
  AtRisk: "AtRisk",
  ProtectionLimited: "ProtectionLimited",
  PodMoved: "PodMoved",
  // what stands still, has died, or is near a limit
  Stalled: "Stalled",
  ServerKilled: "ServerKilled",
  MemoryLow: "MemoryLow",
  MaxmemoryReached: "MaxmemoryReached",
  MaxclientsReached: "MaxclientsReached",
  BufferLimitReached: "BufferLimitReached",
  MasterUnreachable: "MasterUnreachable",
  // the loop of a group, and the Lease
  ActFailed: "ActFailed",
  LeaseTaken: "LeaseTaken",
  LeaseLost: "LeaseLost",
} as const;

export type Reason = (typeof REASON)[keyof typeof REASON];

/** With these reasons, redis-ha changes nothing in a group until a person acts or the cause goes away. */
export const HALTED: ReadonlySet<Reason> = new Set<Reason>([
  REASON.HaltedManualRecovery,
  REASON.HaltedDataMissing,
  REASON.HaltedScaledDown,
  REASON.HaltedFilesDamaged,
  REASON.HaltedSourcesDiffer,
  REASON.HaltedSourceEmptied,
  REASON.HaltedRecordMissing,
  REASON.HaltedSecretMissing,
  REASON.HaltedServiceMissing,
  REASON.HaltedInvalidSettings,
  REASON.HaltedTlsSuspended,
  REASON.HaltedArchiveRefused,
]);

/** These reasons mean that a pod has become master. */
export const MASTER_CHANGED: ReadonlySet<Reason> = new Set<Reason>([
  REASON.Bootstrapped,
  REASON.Recovered,
  REASON.Restored,
  REASON.PromotedByPerson,
  REASON.Adopted,
  REASON.FailedOver,
  REASON.FailoverBySentinel,
  REASON.HandedOver,
]);

/** Upkeep after any restart of a pod. It gets no Event, which would bury those that matter in `kubectl describe`. */
export const ROUTINE: ReadonlySet<string> = new Set<Reason>([
  REASON.ReplicaAttached,
  REASON.ReplicaConfigured,
  REASON.ArchiveRecording,
  REASON.SentinelSlotGiven,
  REASON.SentinelGhostForgotten,
]);

/** The reason in a master record that is a claim: the first master is chosen but not confirmed yet. */
export const CLAIM_REASON = REASON.WaitingForPods;

/** Whether a master record is a claim. */
export const isClaim = ({ reason }: { readonly reason: string }): boolean => reason === CLAIM_REASON;

const CAUSES: readonly Reason[] = [
  REASON.Stalled,
  REASON.ServerKilled,
  REASON.MemoryLow,
  REASON.MaxmemoryReached,
  REASON.MaxclientsReached,
  REASON.BufferLimitReached,
  REASON.MasterUnreachable,
  REASON.StartRefused,
  REASON.CannotSave,
  REASON.WritesAtReplica,
  REASON.ScriptsMissing,
  REASON.PasswordOptional,
  REASON.LoginsRefused,
  REASON.PasswordSetAtRunTime,
  REASON.AccessWidened,
  REASON.CopyFailed,
  REASON.CopyPostponed,
  REASON.ObjectNotWritten,
  REASON.ServiceTypeRefused,
  REASON.NetworkPolicyRefused,
  REASON.RightsMissing,
];

/** The Warnings about a stall, a kill, a limit, a refusal or an open group. `doctor` and the list of `status` repeat their messages. */
export const NAMES_A_CAUSE: ReadonlySet<string> = new Set<Reason>(CAUSES);

/** The Events of these reasons have the type Warning. */
export const WARNING: ReadonlySet<Reason> = new Set<Reason>([
  ...HALTED,
  ...CAUSES,
  REASON.NotInjected,
  REASON.SecretRestored,
  REASON.PasswordNotChanged,
  REASON.CertificateRepaired,
  REASON.GroupCertificateStale,
  REASON.GroupCertificateUnusable,
  REASON.TlsProcessFailed,
  REASON.ServiceRepaired,
  REASON.ServiceUnusable,
  REASON.ServiceHeadless,
  REASON.NamespaceOverBudget,
  REASON.InvalidSettings,
  REASON.SettingsDiffer,
  REASON.SettingRefused,
  REASON.UserRefused,
  REASON.UserConflict,
  REASON.UsersNotStored,
  REASON.AdoptionBlocked,
  REASON.NotCarriedOver,
  REASON.CopyBrokenOff,
  REASON.InvalidReply,
  REASON.SelectorRepaired,
  REASON.EndpointsLate,
  REASON.WaitingForLastMaster,
  REASON.SourcePassedOver,
  REASON.StartedAnew,
  REASON.RequestRefused,
  REASON.ArchiveNoReplica,
  REASON.ArchiveFailing,
  REASON.ArchiveGap,
  REASON.ArchiveShared,
  REASON.ArchiveWarning,
  REASON.ArchiveUnreachable,
  REASON.ReplacingData,
  REASON.RestoreFailed,
  REASON.MasterDead,
  REASON.FailoverImpossible,
  REASON.HandoverAborted,
  REASON.HandoverImpossible,
  REASON.GuardPaused,
  REASON.MasterSteppedDown,
  REASON.WritesWithoutCopy,
  REASON.StaleMasterFenced,
  REASON.WritesLost,
  REASON.FilesDropped,
  REASON.PodNotReplaced,
  REASON.ScaledDown,
  REASON.ForeignServerConverted,
  REASON.ArgoCdOutOfSync,
  REASON.ClaimUnavailable,
  REASON.QuorumLost,
  REASON.AtRisk,
  REASON.ActFailed,
]);

export type Level = "info" | "warning" | "halted";

/**
 * The level of a reason. In the log the same levels are called info, warn and error. An unknown reason, written by
 * another version of redis-ha, counts as "info".
 */
export function levelOf(reason: string): Level {
  const word = reason as Reason;
  if (HALTED.has(word)) return "halted";
  return WARNING.has(word) ? "warning" : "info";
}
