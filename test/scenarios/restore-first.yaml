a new group returns from its archive:
  about: no pod becomes master before it has the whole replay
  rounds:
    - &new
      settings: { archive: &store { kind: s3, bucket: backups, path: cache } }
      redis: &empty { a: replica none 0 replid=x, b: replica none 0 replid=y, c: replica none 0 replid=z }
      sentinels: &idle { a: idle, b: idle, c: idle }
      archivers: *idle
      service: {}
      plan: [order a play archive]
      says: [CheckingArchive]
    - { archivers: { a: plays=ready }, plan: [playing archive on a] }
    - &playing {
        archivers: { a: plays=ready },
        service: { restoration: playing archive a phase=load },
        plan: [a follows archiver],
      }
    - { archivers: { a: plays=playing }, redis: { a: replica archiver 500 replid=replay-1 }, plan: [], says: [Restoring] }
    - { archivers: { a: plays=done }, plan: [] }
    - { redis: { a: replica archiver 1000 replid=replay-1 }, plan: [playing archive on a phase promote] }
    - { service: { restoration: playing archive a phase=promote played=replay-1 }, plan: [promote a as done] }
    - { when: the leader died after the promotion, redis: { a: master 1000 replid2=replay-1 }, plan: [promote a as done] }
    - { when: the archiver has restarted too, archivers: { a: idle }, plan: [promote a as done] }
    - { when: the server has restarted, redis: { a: replica none 500 replid=replay-1 }, plan: [playing archive on a phase load] }

the player fails:
  about: the replay begins again, there or in another pod
  rounds:
    - *new
    - *playing
    - {
        when: Redis restarts,
        archivers: { a: plays=done },
        redis: { a: replica none 500 replid=replay-1 },
        plan: [order a cancel],
      }
    - { archivers: { a: idle }, plan: [order a play archive] }
    - { service: { promote: a }, archivers: { a: null }, plan: [mark service not halted clear promote] }
    - { at: 10s, service: { promote: null }, plan: [playing archive on b phase load] }

the replay fails midway:
  about: old files do not take its place, and a new pod template gets another try
  rounds:
    - *new
    - *playing
    - { archivers: { a: plays=refused }, plan: [undoing archive on a] }
    - service: { restoration: undoing archive a }
      redis: { b: replica none 900 rdb=-60s }
      plan: [mark service halted HaltedArchiveRefused]
    - { pods: { c: revision=2 created=5s }, plan: [playing archive on c] }

the store does not give the data:
  about: only a store that answers can say that there is no archive
  rounds:
    - *new
    - {
        archivers: { a: plays=unreachable error=AccessDenied },
        plan: [],
        says: [ArchiveUnreachable],
        because: [AccessDenied, promote=POD],
      }
    - { at: 20m, archivers: { a: null, b: null, c: null }, plan: [], says: [ArchiveUnreachable] }
    - archivers: { a: plays=refused error=piece-7 }
      plan: [mark service halted HaltedArchiveRefused]
      because: [piece-7, restore=TIME]
    - { archivers: { a: plays=empty }, plan: [claim a] }

a good time is the way out of a damaged archive:
  about: the request needs no master
  rounds:
    - *new
    - {
        archivers: { a: plays=checking },
        service: { restore: "2025-12-31T23:00:00Z" },
        plan: ["take request, checking archive on a"],
      }
    - {
        archivers: { a: plays=ready },
        service: { restore: null, restoration: checking archive a asked },
        plan: [playing archive on a],
      }

a clone reads its own archive first:
  about: a source without an archive is probably a wrong path
  rounds:
    - *new
    - { settings: { from: { kind: s3, bucket: backups, path: other } }, plan: [order a play archive] }
    - { archivers: { a: plays=empty }, plan: [order a play from] }
    - { plan: [mark service halted HaltedArchiveRefused], because: ["s3://backups/other"] }
    - { archivers: { a: plays=ready }, plan: [playing from on a] }

all servers have restarted:
  about: the newer of the archive and the files wins
  rounds:
    - &outage
      settings: { archive: *store }
      redis: *empty
      sentinels: *idle
      archivers: { a: idle, b: records=waiting, c: idle }
      service: { selects: a, record: a epoch 7 }
      plan: [order b stop]
    - { archivers: { b: idle }, plan: [order a play archive] }
    - { archivers: { a: plays=ready }, plan: [playing archive on a] }
    - { redis: { a: replica none 900 rdb=1s }, plan: [playing archive on a] }
    - { redis: { a: replica none 900 replid=older rdb=1s }, plan: [playing archive on a] }
    - { redis: { a: replica none 900 replid=x aof=-60s }, plan: [playing archive on a] }
    - redis: { a: replica none 900 replid=x aof=-1s }
      plan: &recover ["promote a for recovery after none: votes 0 epoch 8 others b c told a b c"]
    - { redis: { a: replica none 1000 rdb=-60s }, plan: *recover }
    - { when: the store is down, archivers: { a: plays=unreachable }, plan: [] }
    - { at: 20s, plan: *recover, says: [ArchiveWarning] }

the volumes are lost:
  about: the archive replaces the halt
  rounds:
    - *outage
    - { archivers: { b: idle }, service: { record: z epoch 7 volume=data-z }, plan: [], says: [WaitingForLastMaster] }
    - { at: 2m, when: the PVC may have later writes, claims: { data-z: -900s }, plan: [mark service halted HaltedDataMissing] }
    - { when: it is deleted, claims: { data-z: -900s deleted }, plan: [order a play archive] }
    - { archivers: { a: plays=empty }, plan: [mark service halted HaltedDataMissing] }

the Service was deleted during a replay:
  about: the replication ID shows partly played data
  rounds:
    - *new
    - { redis: { a: replica none 500 replid=replay-1 rdb=1s }, archivers: { a: plays=ready }, plan: [playing archive on a] }
    - { archivers: { a: plays=empty }, plan: [mark service halted HaltedArchiveRefused] }
