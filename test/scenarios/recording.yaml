one archiver beside a replica records:
  about: a master would count the archiver as a replica
  rounds:
    - &group
      settings: { archive: { kind: s3, bucket: backups, path: cache } }
      redis: { a: master 1000 min=1, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      archivers: { a: idle, b: idle, c: idle }
      service: { selects: a, record: a epoch 7 }
      plan: [order b record]
    - { archivers: { c: records=streaming }, plan: [], says: [ArchiveRecording], state: ok }
    - { redis: { c: timeout followed=a }, plan: [] }
    - { redis: { c: timeout followed=a for=3s }, plan: [order b record] }
    - { when: the recorder is silent, redis: { c: replica a 1000 }, archivers: { c: null }, plan: [order b record] }
    - { when: it is back, archivers: { b: records=base, c: records=streaming }, plan: [order b stop] }
    - { when: the Service is new, archivers: { b: idle, c: records=streaming owner=former }, plan: [order c record] }
    - { leading: false, plan: [] }

the recorder's pod is deleted:
  about: it records until another one does
  rounds:
    - *group
    - { pods: { b: terminating }, archivers: { b: records=streaming }, plan: [order c record] }
    - { archivers: { c: records=base }, plan: [] }
    - { archivers: { c: records=streaming }, plan: [order b stop] }

all pods are deleted:
  about: the recorder goes on to the end, and the master's archiver fetches what came after it
  show: [configure-redis]
  rounds:
    - *group
    - pods: { a: terminating, b: terminating, c: terminating }
      redis: { a: master 1000 min=1, b: replica a 1000 min=1, c: replica a 1000 min=1 }
      archivers: { c: records=streaming }
      plan: [order a record]
    - { archivers: { a: records=waiting }, plan: [] }
    - { redis: { b: refused, c: refused }, archivers: { b: null, c: null }, plan: ["forget at a: 10.0.0.2 10.0.0.3"] }

a master that needs no replica records while none can:
  about: it takes writes alone, and has no count of replicas that the archiver could falsify
  rounds:
    - *group
    - { redis: { a: master 1000 min=0, b: refused, c: refused }, plan: [order a record] }
    - { archivers: { a: records=streaming }, plan: [], says: [ArchiveRecording, WritesWithoutCopy] }
    - { redis: { b: replica a 1000 }, plan: [order b record, order a flush] }
    - { archivers: { b: records=streaming }, plan: [order a stop] }
    - { when: the replica's archiver is silent, at: 10s, archivers: { a: idle, b: null }, plan: [] }
    - { at: 13s, plan: [order a record] }
    - { when: the replica ends, pods: { b: terminating }, archivers: { b: records=streaming }, plan: [order a record] }

the master changes:
  about: of equal replicas the recorder's stays a replica; otherwise another archiver takes over
  rounds:
    - *group
    - archivers: { b: records=streaming }
      redis: { a: refused, b: replica a 1000 down=0s, c: replica a 1000 down=0s }
      plan: ["promote c b for failover after a: votes 2 epoch 8 others b told a b c"]
    - redis: { b: master 1000 min=1, c: replica b 1000 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 }
      plan: [order c record, order b stop]

problems of the archive are reported:
  about: none of them changes the group
  rounds:
    - *group
    - {
        archivers: { b: records=streaming error=AccessDenied },
        plan: [],
        says: [ArchiveFailing],
        because: [AccessDenied],
        state: ok,
      }
    - { archivers: { b: records=streaming gap=-1s shared=other }, plan: [], says: [ArchiveRecording, ArchiveShared, ArchiveGap] }
    - { archivers: { b: null, c: null }, plan: [], says: [] }
    - { at: 30s, plan: [], says: [ArchiveFailing], because: [does not answer] }
    - { redis: { b: refused, c: refused }, plan: [], says: [ArchiveNoReplica] }

the gap of a requested restore is no warning:
  about: a later gap is one, and so is that of a restore after an outage
  rounds:
    - settings: { archive: { kind: s3, bucket: backups, path: cache } }
      redis: { a: master 1000 min=1, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      archivers: { a: idle, b: records=streaming gap=-20s, c: idle }
      service: { selects: a, record: a epoch 7 since=-22s reason=Restored, restoration: done archive a asked }
      plan: []
      says: [ArchiveRecording]
    - { archivers: { b: records=streaming gap=-1s }, plan: [], says: [ArchiveRecording, ArchiveGap] }
    - archivers: { b: records=streaming gap=-20s }
      service: { selects: a, record: a epoch 7 since=-22s reason=Restored, restoration: done archive a }
      plan: []
      says: [ArchiveRecording, ArchiveGap]
