# One scenario for each row of handlers/decide/recovery/first-data-table.ts, under the row's name.
any other situation:
  about: the group starts empty, once the store has said that it has no archive
  rounds:
    - &new
      settings: { archive: &store { kind: s3, bucket: backups, path: cache } }
      redis: &empty { a: replica none 0 replid=x, b: replica none 0 replid=y, c: replica none 0 replid=z }
      sentinels: &idle { a: idle, b: idle, c: idle }
      archivers: *idle
      service: {}
      plan: [order a play archive]
    - { archivers: { a: plays=empty }, plan: [claim a], says: [] }
    - { outside: { p: master 0 no-report replid=p }, plan: [copy from p to a], says: [Adopting] }

a master or a terminating pod has keys:
  about: such data cannot wait for a store
  rounds:
    - &outage
      settings: { archive: *store }
      redis: *empty
      sentinels: *idle
      archivers: *idle
      service: &recorded { selects: a, record: a epoch 7 }
      plan: [order a play archive]
    - pods: { a: terminating }
      redis: { a: replica none 900 rdb=-60s }
      plan: &recover ["promote a for recovery after none: votes 0 epoch 8 others b c told a b c"]
      says: [SourcePassedOver]
      because: ["s3://backups/cache is passed over", restore=latest]

no source contains all the others:
  about: both sites have taken writes
  rounds:
    - *outage
    - archivers: { a: "plays=ready history=service-uid own=history-1 rivals=service-uid,away" }
      plan: &ask [mark service halted HaltedSourcesDiffer]
      because: [this group's history service-uid, "restore=history:service-uid", "restore=history:away"]
    - { redis: { a: replica none 1000 rdb=-1s }, plan: *ask, because: [promote=a, discards the data of a] }
    - { service: { halted: HaltedSourcesDiffer, restore: "history:away" }, plan: ["take request, checking archive on a"] }
    - service: { restore: null, restoration: checking archive a asked }
      plan: [playing archive on a keeps history-1]
      because: [will replace the data of a]

a pod or plain Redis has other data than the archive:
  about: in a new cluster the pods have started before the webhook, and clients have written to them
  rounds:
    - *new
    - when: the plain Redis has restarted on its claim
      archivers: { a: plays=ready history=lost }
      redis: { a: replica none 50 replid=p aof=60s }
      plan: *ask
      because: [promote=a, restore=latest]
    - { when: older files may be of another Redis too, redis: { a: replica none 50 replid=p aof=-60s }, plan: *ask }
    - { redis: *empty, outside: { p: master 500 no-report replid=p }, plan: *ask, because: [promote=p, restore=latest] }
    - { outside: { o: master 0 no-report replid=o, p: master 500 no-report replid=p }, plan: *ask, because: [promote=p] }
    - { service: { promote: p }, plan: [copy from p to a, mark service not halted clear promote] }
    - { service: { promote: null }, redis: { a: replica p 0 syncing }, plan: [], says: [Adopting] }

the archive began with another `from` or `from-time`:
  about: a clone is applied again with a corrected time, and may have writes of its own
  rounds:
    - *new
    - settings: &from { from: { kind: s3, bucket: backups, path: other } }
      archivers: { a: plays=ready history=first other-source }
      plan: *ask
      because: [restore=latest, redis-ha.io/from, restore=from]
    - { service: { halted: HaltedSourcesDiffer, restore: from }, plan: ["take request, checking from on a"] }

the archive continues all other data:
  about: it is restored, and each other source is named
  rounds:
    - *new
    - { archivers: { a: plays=ready history=lost }, plan: &play [playing archive on a], says: [] }
    - { outside: { p: master 0 no-report replid=p }, plan: *play, because: [p runs without redis-ha and is empty] }
    - settings: *from
      archivers: { a: plays=ready history=lost apart=older }
      plan: *play
      says: [SourcePassedOver]
      because: [restore=from, "restore=history:older"]

the group returns from a second site:
  about: that history continues its own, unless a volume has writes that never reached the archive
  rounds:
    - *outage
    - { archivers: { a: plays=ready history=away own=home }, plan: *play, because: [starts with the history away] }
    - { redis: { a: replica none 1000 replid=home rdb=-29s }, plan: *play, because: [replaces the data of a] }
    - { redis: { a: replica none 1001 replid=home rdb=-29s }, plan: *ask }
    - { redis: { a: replica none 1000 replid=x aof=-31s }, plan: *play }
    - { redis: { a: replica none 1000 replid=x aof=-29s }, plan: *ask }

a pod has keys, and the archive is unreadable:
  about: a store that is down does not keep a group with volumes down
  rounds:
    - *outage
    - { redis: { a: replica none 900 rdb=-60s }, archivers: { a: plays=unreachable }, plan: [] }
    - { archivers: { a: plays=refused error=piece-7 }, plan: *recover, says: [ArchiveWarning], because: [piece-7] }
    - { at: 20s, archivers: { a: plays=unreachable }, plan: *recover, says: [ArchiveWarning] }

the archive is unreadable, or not read yet:
  about: a plain Redis serves meanwhile
  rounds:
    - *new
    - { outside: { p: master 500 no-report replid=p }, plan: [order a play archive], says: [CheckingArchive] }
    - { at: 5m, archivers: { a: plays=unreachable }, plan: [], because: [the adoption of p waits, promote=p] }
    - { outside: {}, archivers: { a: plays=refused }, plan: [mark service halted HaltedArchiveRefused] }

a plain Redis has keys, and `from` is set:
  about: the user has named two sources
  rounds:
    - &clone { settings: *from, redis: *empty, sentinels: *idle, archivers: *idle, service: {}, plan: [order a play from] }
    - { outside: { p: master 500 no-report replid=p }, plan: *ask, because: [promote=p, restore=from] }

a pod or plain Redis has the newest data:
  about: the archive has nothing more
  rounds:
    - *new
    - when: the group was given back, and is adopted again
      archivers: { a: plays=ready history=former }
      outside: { p: master 1500 no-report replid=p replid2=history-1 }
      plan: [copy from p to a]
    - {
        when: the Service was deleted with the pods,
        outside: {},
        redis: { a: replica none 50 replid=x aof=-1s },
        plan: [claim a],
      }
    - { settings: *from, plan: [claim a], says: [SourcePassedOver], because: [redis-ha.io/from] }

a volume or a part of a restore is missing:
  about: the source of a clone does not replace the writes on that volume
  rounds:
    - *clone
    - { service: { record: z epoch 7 volume=data-z }, plan: [], says: [WaitingForLastMaster] }
    - { at: 2m, plan: [mark service halted HaltedDataMissing], because: [promote=a, restore=from] }

only `from` has data:
  about: a clone is deleted and applied again, and its master Service has stayed
  rounds:
    - *clone
    - { service: *recorded, plan: [order a play from] }
    - { archivers: { a: plays=ready }, plan: [playing from on a] }
    - { archivers: { a: plays=ready history=last apart=older }, plan: [playing from on a], because: [the history older] }
    - { when: its clients had deleted all keys, redis: { a: replica none 0 aof=-5s }, plan: *recover, because: [restore=from] }

a pod has a part of a restore:
  about: no source is left to complete it
  rounds:
    - *new
    - redis: { a: replica none 500 replid=replay-1 rdb=1s }
      archivers: { a: plays=empty }
      plan: [mark service halted HaltedArchiveRefused]

a new workload whose former claims were all deleted:
  about: no volume is missing then, so the group starts empty or from its archive
  rounds:
    - pods: { a: volume=data-0 owner=new }
      redis: { a: replica none 0 replid=x }
      sentinels: { a: idle }
      service: { record: z epoch 7 volume=data-2 owner=old }
      plan: []
      says: &waits [WaitingForLastMaster]
    - { when: a claim is left, claims: { data-0: -5s, data-1: -50s }, plan: [], says: *waits }
    - { when: the mounted claim is old, claims: { data-0: -5m }, plan: [], says: *waits }
    - { when: the workload is the same, claims: { data-0: -5s }, pods: { a: volume=data-0 owner=old }, plan: [], says: *waits }
    - pods: { a: volume=data-0 owner=new }
      plan: ["promote a for recovery after none: votes 0 epoch 8 others none told a"]
      says: [StartedAnew]
    - { settings: { archive: *store }, archivers: { a: idle }, plan: [order a play archive] }
    - { archivers: { a: plays=ready }, plan: *play, says: [StartedAnew] }

a StatefulSet that has deleted its claims at 0 pods:
  about: the user has ordered that, so the group starts empty or from its archive
  rounds:
    - pods: { a: volume=data-0 owner=same }
      redis: { a: replica none 0 replid=x }
      sentinels: { a: idle }
      service: { record: z epoch 7 volume=data-2 owner=same }
      claims: { data-0: -5s }
      scale: { workloads: [{ replicas: 3 }] }
      when: it keeps its claims, so somebody else has deleted them
      plan: []
      says: *waits
    - when: a claim is left
      scale: { workloads: [{ replicas: 3, deletesClaims: true }] }
      claims: { data-0: -5s, data-1: -50s }
      plan: []
      says: *waits
    - claims: { data-0: -5s }
      plan: ["promote a for recovery after none: votes 0 epoch 8 others none told a"]
      says: [StartedAnew]
      because: ["whenScaled: Delete"]
    - { settings: { archive: *store }, archivers: { a: idle }, plan: [order a play archive] }
    - { archivers: { a: plays=ready }, plan: *play, says: [StartedAnew] }

a replaced PVC may have data, and so has another source:
  about: the user has restored a volume snapshot; replaced-claims.yaml has the other cases
  rounds:
    - redis: { a: replica none 900 rdb=-5s, b: replica none 400 rdb=-86400s }
      pods: { a: volume=data-0, b: volume=data-1 }
      sentinels: { a: idle, b: idle }
      service: { selects: a, record: a epoch 7, joined: { data-0: -90s, data-1: -80s } }
      claims: { data-0: -100s, data-1: -3s }
      plan: [mark service halted HaltedSourcesDiffer]
