all pods return, with that of the last master among them:
  about: a node restarted; pods and volumes are the same, addresses may be new
  rounds:
    - redis: { a: replica none 5000 rdb=-60s, b: replica none 4000 rdb=-30s, c: replica none 4000 rdb=-30s }
      pods: { a: volume=data-a, b: volume=data-b, c: volume=data-c }
      sentinels: { a: idle, b: idle, c: idle }
      service: { selects: a, record: a epoch 7 ip=10.0.0.9 }
      plan: ["promote a for recovery after none: votes 0 epoch 8 others b c told a b c"]
      because: [it was the last master (same pod)]
      state: waiting

all servers restart during a password change:
  about: sentinels that cannot log in would replace the new master, so the recovery waits for their logins
  rounds:
    - redis: { a: replica none 5000 rdb=-60s, b: replica none 4000 rdb=-30s, c: replica none 4000 rdb=-30s }
      pods: { a: volume=data-a, b: volume=data-b, c: volume=data-c }
      sentinels: { a: idle, b: idle, c: idle }
      service: { selects: a, record: a epoch 7 ip=10.0.0.9 }
      loginsPending: true
      plan: []
      notices: [WaitingForSentinel]
      state: waiting
    - loginsPending: false
      plan: ["promote a for recovery after none: votes 0 epoch 8 others b c told a b c"]
      state: waiting

all pods return on a machine that was stalled, so every sentinel is in TILT:
  about: without a master to monitor they would stay in TILT for ever, so the recovery does not wait for its end
  rounds:
    - redis: { a: replica none 5000 rdb=-60s, b: replica none 4000 rdb=-30s, c: replica none 4000 rdb=-30s }
      pods: { a: volume=data-a, b: volume=data-b, c: volume=data-c }
      sentinels: { a: idle tilt, b: idle tilt, c: idle tilt }
      service: { selects: a, record: a epoch 7 ip=10.0.0.9 }
      plan: ["promote a for recovery after none: votes 0 epoch 8 others b c told a b c"]
      state: waiting

all pods are new, with the last master's volume among them:
  about: after a restart with an AOF the offsets say nothing (each server has a new random history); the last master's volume decides, not the newest file or the most keys
  rounds:
    - redis:
        {
          d: replica none 1 keys=80 replid=history-4 aof=-60s,
          e: replica none 1 keys=90 replid=history-5 aof=-30s,
          f: replica none 1 keys=90 replid=history-6 aof=-30s,
        }
      pods: { d: volume=data-0, e: volume=data-1, f: volume=data-2 }
      sentinels: { d: idle, e: idle, f: idle }
      service: { selects: a, record: a epoch 7 volume=data-0 }
      plan: ["promote d for recovery after none: votes 0 epoch 8 others e f told d e f"]
      because: [its volume data-0 was the last master's]

the last master was killed, and its snapshot is older than that of a replica:
  about: two snapshots of one history are an earlier and a later state of the same data; a replica that was shut down normally has saved the later one
  rounds:
    - redis: { d: replica none 4000 rdb=-60s, e: replica none 5000 rdb=-30s, f: replica none 3000 rdb=-20s }
      pods: { d: volume=data-0, e: volume=data-1, f: volume=data-2 }
      sentinels: { d: idle, e: idle, f: idle }
      service: { selects: a, record: a epoch 7 volume=data-0 }
      plan: ["promote e for recovery after none: votes 0 epoch 8 others d f told d e f"]
      because: [highest offset 5000 of the last master's history]

the last master's snapshot is from before its promotion:
  about: a promotion saves nothing; a replica that connected later has saved a full copy (found by simulation, seed 40182)
  rounds:
    - redis: { d: replica none 180 keys=2 rdb=-60s, e: replica none 9000 keys=96 replid=history-2 rdb=-30s }
      pods: { d: volume=data-0, e: volume=data-1 }
      sentinels: { d: idle, e: idle }
      service: { selects: a, record: a epoch 7 volume=data-0 replid=history-2 }
      plan: ["promote e for recovery after none: votes 0 epoch 8 others d told d e"]
      because: [highest offset 9000 of the last master's history]

the last master's snapshot is from before its promotion, and no server has a snapshot from after it:
  about: the newest file has the most data (found by simulation, seed 1299)
  rounds:
    - redis: { d: replica none 900 keys=10 replid=history-1 rdb=-60s, e: replica none 7000 keys=78 replid=history-2 rdb=-30s }
      sentinels: { d: idle, e: idle }
      service: { selects: d, record: d epoch 7 replid=history-3 }
      plan: ["promote e for recovery after none: votes 0 epoch 8 others d told d e"]

the last master was killed right after a hand-over, and the former master was shut down normally:
  about: both snapshots are of the former history; that of the former master is complete, so the group waits for it (found by simulation)
  rounds:
    - redis: { d: replica none 1440 keys=16 replid=history-1 rdb=-60s, e: "-" }
      pods: { d: volume=data-0, e: volume=data-1 no-ip }
      sentinels: { d: idle, e: idle }
      service: { selects: d, record: d epoch 7 volume=data-0 replid=history-2 }
      plan: []
      says: [WaitingForLastMaster]
      because: [volume data-1 of pod e]
    - at: 2s
      redis: { e: replica none 10740 keys=104 replid=history-1 rdb=-30s }
      pods: { e: volume=data-1 }
      plan: ["promote e for recovery after none: votes 0 epoch 8 others d told d e"]

the group keeps waiting for a volume while its pod is created again:
  about: a StatefulSet creates the new pod only after the old pod is gone (found by simulation, seed 8219882)
  rounds:
    - redis: { d: replica none 1440 keys=16 replid=history-1 rdb=-60s, e: "-" }
      pods: { d: volume=data-0, e: volume=data-1 no-ip terminating }
      sentinels: { d: idle }
      service: { selects: d, record: d epoch 7 volume=data-0 replid=history-2 }
      plan: []
      because: [volume data-1 of pod e]
    - at: 500ms
      pods: { e: volume=data-1 no-ip terminating ended }
      plan: []
      because: [no pod has the volume data-1 yet]
    - at: 1s
      redis: { e: null }
      pods: { e: null }
      plan: []
      because: [no pod has the volume data-1 yet]
    - at: 6s
      plan: ["promote d for recovery after none: votes 0 epoch 8 others none told d"]

of equal snapshots that of the last master is used:
  about: then the master stays the same
  rounds:
    - redis: { d: replica none 5000 rdb=-60s, e: replica none 5000 rdb=-30s }
      pods: { d: volume=data-0, e: volume=data-1 }
      sentinels: { d: idle, e: idle }
      service: { selects: a, record: a epoch 7 volume=data-0 }
      plan: ["promote d for recovery after none: votes 0 epoch 8 others e told d e"]

the last master is back and empty, and another pod has not started yet:
  about: all nodes lost power; a restarted pod still has its files, also without a volume (found by simulation, seed 521)
  rounds:
    - redis: { a: replica none 0 keys=0, b: refused, c: "-" }
      pods: { a: restarts=1, b: restarts=1, c: no-ip }
      sentinels: { a: idle, b: idle, c: refused }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [WaitingForPods]
      because: ["not up yet: b, c"]
    - at: 10s
      plan: []
      because: ["not up yet: b"]
    - at: 11s
      redis: { b: replica none 4000 keys=6 rdb=-60s }
      plan: ["promote b for recovery after none: votes 0 epoch 8 others a told a b"]

all pods are empty except one that was deleted by force:
  about: no persistence; its process still runs, and no other server has the data (found by simulation)
  rounds:
    - redis: { a: replica none 0 keys=0, b: replica none 0 keys=0, c: replica none 4000 keys=90 }
      pods: { a: restarts=1, b: restarts=1, c: orphan terminating }
      sentinels: { a: idle, b: idle, c: refused }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote c for recovery after none: votes 0 epoch 8 others a b told a b"]

the last master's volume appears after a while:
  about: its node starts later; the older data of a replica must not win
  rounds:
    - redis: { a: "-", b: replica none 4000 rdb=-30s, c: replica none 4000 rdb=-30s }
      pods: { a: no-ip volume=data-a, b: volume=data-b, c: volume=data-c }
      sentinels: { a: "-", b: idle, c: idle }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [WaitingForLastMaster]
      because: [volume data-a of the last master a]
      state: waiting
    - at: 60s
      redis: { a: replica none 5000 rdb=-60s }
      pods: { a: volume=data-a }
      sentinels: { a: idle }
      plan: ["promote a for recovery after none: votes 0 epoch 8 others b c told a b c"]

the last master's volume does not appear within the user's recovery-wait:
  about: then the best available data is used, and the message says when it was written
  rounds:
    - settings: { hasOwnRecoveryWait: true }
      redis: { a: "-", b: replica none 4000 rdb=-30s, c: replica none 4500 rdb=-20s }
      pods: { a: no-ip volume=data-a, b: volume=data-b, c: volume=data-c }
      sentinels: { a: "-", b: idle, c: idle }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 121s
      plan: ["promote c for recovery after none: votes 0 epoch 8 others b told b c"]
      because: ["highest offset 4500 of the last master's history", "its files were last written at 2025-12-31T23:59:40.000Z"]

without the last master's volume the group also waits for that of a replica:
  about: none of the running pods is the last master, so any volume may have the freshest data
  rounds:
    - redis: { b: replica none 4000 rdb=-30s, c: "-" }
      pods: { b: volume=data-b, c: volume=data-c no-ip }
      sentinels: { b: idle, d: idle, e: idle }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [WaitingForLastMaster]

with recovery=manual the group halts and says what to do:
  about: the annotation leaves every recovery to a user
  rounds:
    - settings: { recovery: manual }
      redis: { a: replica none 5000 rdb=-60s, b: replica none 4000 }
      pods: { a: volume=data-a, b: volume=data-b }
      sentinels: { a: idle, b: idle, c: idle }
      service: { selects: a, record: a epoch 7 }
      plan: [mark service halted HaltedManualRecovery]
      says: [HaltedManualRecovery]
      because: [kubectl -n shop annotate service cache-master redis-ha.io/promote=a]
      state: halted
    - at: 10s
      when: the text does not change, so it is reported once
      plan: [mark service halted HaltedManualRecovery]
      because: ["its files were last written at 2025-12-31T23:59:00.000Z"]

a halt ends as soon as there is a master:
  about: the annotation on the Service shows only the present state
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7, halted: "HaltedDataMissing: no data" }
      plan: [mark service not halted]

after an AOF restart the files' times decide:
  about: offsets say nothing then, because each server has a new random history
  rounds:
    - redis:
        b: replica none 1 keys=90 replid=random-b aof=-90s
        c: replica none 1 keys=90 replid=random-c aof=-20s
        d: replica none 1 keys=90 replid=random-d aof=-40s
      sentinels: { b: idle, c: idle, d: idle }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote c for recovery after none: votes 0 epoch 8 others b d told b c d"]
      because: [newest data files]

an empty server never replaces one with data:
  about: also if it was the last master
  rounds:
    - redis: { a: replica none 0 keys=0, b: replica none 4000 keys=80 rdb=-300s, c: replica none 0 keys=0 }
      sentinels: { a: idle, b: idle, c: idle }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote b for recovery after none: votes 0 epoch 8 others a c told a b c"]

no server has data, and there was never a volume:
  about: the group is a cache, so it starts empty
  rounds:
    - redis: { a: replica none 0 keys=0, b: replica none 0 keys=0, c: replica none 0 keys=0 }
      sentinels: { a: idle, b: idle, c: idle }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote a for recovery after none: votes 0 epoch 8 others b c told a b c"]

the servers that answer are empty, and a silent server had keys:
  about: its process may still run, and it may hold the only copy; so the group does not start empty
  rounds:
    - redis: { a: replica none 0 keys=0, b: replica none 0 keys=0, c: timeout followed=a for=3s }
      sentinels: { a: idle, b: idle, c: timeout }
      service: { selects: a, record: a epoch 7 }
      plan: []
      state: waiting
    - at: 121s
      plan: [mark service halted HaltedDataMissing]
      because: [which had keys, does not answer]
      state: halted
    - at: 122s
      when: it answers again
      redis: { c: replica none 4000 keys=80 }
      sentinels: { c: idle }
      plan: ["promote c for recovery after none: votes 0 epoch 8 others a b told a b c"]

no server has loaded data, but a file has keys:
  about: an empty master would be copied over that file
  rounds:
    - redis: { a: replica none 0 keys=0, b: replica none 0 keys=0 files-hold-keys, c: replica none 0 keys=0 }
      sentinels: { a: idle, b: idle, c: idle }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 121s
      plan: [mark service halted HaltedDataMissing]
      because: [pod b has a data file with keys that its server did not load]
      state: halted

no server has data, but there was a volume:
  about: the volume may be lost for good, so a user must confirm that the data is given up
  rounds:
    - redis: { d: replica none 0 keys=0, e: replica none 0 keys=0, f: replica none 0 keys=0 }
      sentinels: { d: idle, e: idle, f: idle }
      service: { selects: a, record: a epoch 7 volume=data-0 }
      plan: []
      says: [WaitingForLastMaster]
    - at: 121s
      plan: [mark service halted HaltedDataMissing]
      because: [volume data-0 of the last master a is not there]
      state: halted

no server has data, and the claims were recreated under their old names:
  about: a StatefulSet recreates a deleted PersistentVolumeClaim; the new volume is empty
  rounds:
    - redis: { a: replica none 0 keys=0, b: replica none 0 keys=0, c: replica none 0 keys=0 }
      pods: { a: volume=data-0, b: volume=data-1, c: volume=data-2 }
      sentinels: { a: idle, b: idle, c: idle }
      service: { selects: x, record: x epoch 7 volume=data-0 }
      plan: []
      says: [WaitingForLastMaster]
    - at: 121s
      plan: [mark service halted HaltedDataMissing]
      because: ["no data file from before the outage is on data-0, data-1, data-2"]
      state: halted
    - at: 130s
      when: a waiting pod restarted, and wrote an empty file when it ended
      redis: { a: replica none 0 keys=0 rdb=125s }
      service: { selects: x, record: x epoch 7 volume=data-0, halted: "HaltedDataMissing: no pod has data" }
      plan: [mark service halted HaltedDataMissing]
      because: ["were written after the outage"]
    - at: 140s
      when: a user restored the data
      redis: { a: replica none 4000 rdb=-60s }
      plan: ["promote a for recovery after none: votes 0 epoch 8 others b c told a b c"]

one claim was recreated, and the pods with the data start later:
  about: a StatefulSet creates its pods one after the other, each when the one before is Ready
  show: [mark-pod]
  rounds:
    - redis: { a: replica none 0 keys=0 }
      pods: { a: volume=data-0 gate }
      sentinels: { a: idle }
      service: { selects: x, record: x epoch 7 volume=data-0 }
      plan: [mark a in sync]
      says: [WaitingForLastMaster]
    - at: 20s
      redis: { a: replica none 0 keys=0, b: replica none 4000 rdb=-60s }
      pods: { a: volume=data-0 gate in-sync, b: volume=data-1 }
      sentinels: { a: idle, b: idle }
      plan: ["promote b for recovery after none: votes 0 epoch 8 others a told a b"]

no server has data, and the last master had saved an empty file:
  about: the old files exist, so the group was empty; another pod that never starts changes nothing
  rounds:
    - redis: { a: replica none 0 keys=0 rdb=-60s, b: replica none 0 keys=0, c: "-" }
      pods: { a: volume=data-0, b: volume=data-1, c: volume=data-2 no-ip }
      sentinels: { a: idle, b: idle, d: idle }
      service: { selects: x, record: x epoch 7 volume=data-0 }
      plan: []
      says: [WaitingForLastMaster]
    - at: 121s
      plan: ["promote a for recovery after none: votes 0 epoch 8 others b told a b d"]

the last master's container restarted before its first save:
  about: the same pod has the same volume; its data was only in memory
  rounds:
    - redis: { a: replica none 0 keys=0 }
      pods: { a: volume=data-0 }
      sentinels: { a: idle, b: idle, c: idle }
      service: { selects: a, record: a epoch 7 volume=data-0 }
      plan: ["promote a for recovery after none: votes 0 epoch 8 others none told a b c"]

no server has data, and none ever saves:
  about: volumes are mounted, but the configuration keeps all data in memory
  rounds:
    - redis: { a: replica none 0 keys=0 never-saves, b: replica none 0 keys=0 never-saves }
      pods: { a: volume=data-0, b: volume=data-1 }
      sentinels: { a: idle, b: idle, c: idle }
      service: { selects: x, record: x epoch 7 volume=data-0 }
      plan: ["promote a for recovery after none: votes 0 epoch 8 others b told a b c"]

no server has data, the last master had no volume, and that of a replica is missing:
  about: the replica may have saved the master's data
  rounds:
    - redis: { a: replica none 0 keys=0, b: "-" }
      pods: { b: volume=data-1 no-ip }
      sentinels: { a: idle, c: idle, d: idle }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [WaitingForLastMaster]
    - at: 121s
      plan: [mark service halted HaltedDataMissing]
      because: ["volume data-1 of pod b"]
      state: halted

a handler that is cut off gets no answers:
  about: the group may be well, so no message may suggest to delete its master
  rounds:
    - redis: { a: timeout, b: timeout, c: timeout }
      sentinels: { a: timeout, b: timeout, c: timeout }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 10m
      plan: []
      says: [QuorumLost]

the last master is loading its data:
  about: another pod with less and older data is ready first; it must not become the master
  rounds:
    - redis: { a: replica none 0 keys=0 loading, b: replica none 4000 keys=80 rdb=-300s, c: replica none 0 keys=0 }
      pods: { a: volume=data-a, b: volume=data-b }
      sentinels: { a: idle, b: idle, c: idle }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [WaitingForPods]
      because: [loading its data]

the last master has loaded its append-only file, and does not wait for the other loads:
  about: no other file could win, so a slow disk of a replica must not keep the group down
  rounds:
    - redis:
        d: replica none 1 keys=40 replid=history-4 aof=-60s loading
        e: replica none 1 keys=50 replid=history-5 aof=-30s loading
        f: replica none 1 keys=90 replid=history-6 aof=-30s
      pods: { d: volume=data-0, e: volume=data-1, f: volume=data-2 }
      sentinels: { d: idle, e: idle, f: idle }
      service: { selects: a, record: a epoch 7 volume=data-0 }
      plan: []
      because: [loading its data]
    - at: 3s
      redis: { d: replica none 1 keys=80 replid=history-4 aof=-60s }
      plan: ["promote d for recovery after none: votes 0 epoch 8 others e f told d e f"]

the last master has loaded a snapshot, and waits for the other loads:
  about: a replica may have saved a later state of the same history
  rounds:
    - redis: { d: replica none 4000 rdb=-60s, e: replica none 1 keys=10 replid=history-5 rdb=-30s loading }
      pods: { d: volume=data-0, e: volume=data-1 }
      sentinels: { d: idle, e: idle }
      service: { selects: a, record: a epoch 7 volume=data-0 }
      plan: []
      because: [loading its data]

with a minority of the sentinels the group waits:
  about: the small side of a partition must not choose a master
  rounds:
    - redis: { a: replica none 5000, b: "-", c: "-" }
      pods: { b: no-ip, c: no-ip }
      sentinels: { a: idle, b: timeout for=5s, c: timeout for=5s }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [WaitingForPods, QuorumLost]
      because: [fewer than 2 of 3 sentinels answer]

the last master is silent:
  about: its process may still run and take writes
  rounds:
    - redis: { a: timeout, b: replica none 4000, c: replica none 4000 }
      sentinels: { a: timeout, b: idle, c: idle }
      service: { selects: a, record: a epoch 7 }
      plan: []
      state: masterless
    - { at: 30s, when: it may only be slow, redis: { a: timeout for=30s }, plan: [], says: [] }
    - at: 10m
      redis: { a: timeout for=10m }
      plan: []
      says: [WaitingForLastMaster]
      because: ["kubectl -n shop delete pod a --force"]

the master that Sentinel chose while no handler ran is silent:
  about: the record on the Service is older than the answers of the sentinels
  rounds:
    - redis: { a: replica none 4000, b: timeout, c: replica none 4000 }
      sentinels: { a: b 8, b: timeout, c: b 8 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      state: masterless

the sentinels still have a file with dead addresses:
  about: all pods restarted with new addresses; the first server that is ready has an old snapshot, and must not win by votes
  rounds:
    - redis: { b: replica none 4000 rdb=-900s, c: "-" }
      pods: { b: volume=data-1, c: volume=data-2 no-ip }
      sentinels: { b: a 7, d: a 7, e: a 7 }
      service: { selects: a, record: a epoch 7 volume=data-0 }
      plan: []
      says: [WaitingForLastMaster]
    - at: 20s
      when: the last master's volume is mounted in a new pod
      redis: { f: replica none 5000 rdb=-60s }
      pods: { f: volume=data-0 }
      plan: ["promote f for recovery after none: votes 0 epoch 8 others b told b d e"]

a restarted replica that never had a link to the master is no candidate for a failover:
  about: it has the master's address, but the data of an old snapshot
  rounds:
    - redis: { a: refused, b: replica a 500 down=always rdb=-3600s }
      pods: { a: volume=data-a container-ended, b: volume=data-b }
      sentinels: { a: refused, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [WaitingForLastMaster]

an interrupted recovery is completed:
  about: a handler died between REPLICAOF NO ONE and the sentinels' MONITOR
  rounds:
    - redis: { a: replica none 4000 rdb=-90s, b: master 5000 replid=history-2 replid2=history-1, c: replica none 4000 rdb=-90s }
      sentinels: { a: idle, b: idle, c: idle }
      service: { selects: d, record: d epoch 7 }
      plan: ["promote b for recovery after none: votes 0 epoch 8 others a c told a b c"]

a group that was never bootstrapped is not recovered:
  about: the master record is only a claim, so the bootstrap continues
  rounds:
    - redis: { a: replica none 0 keys=0, b: replica none 0 keys=0 }
      sentinels: { a: idle, b: idle }
      service: { record: a epoch 0 claimed since=-1s }
      plan: ["promote a for bootstrap after none: votes 0 epoch 0 others b told a b"]

only a pod that is being deleted has data:
  about: it becomes the master and hands over without loss; else an empty server would replace its data
  rounds:
    - redis: { a: replica none 5000 keys=80 rdb=-60s, b: replica none 0 keys=0, c: replica none 0 keys=0 }
      pods: { a: terminating }
      sentinels: { a: idle, b: idle, c: idle }
      service: { selects: d, record: d epoch 7 }
      plan: ["promote a for recovery after none: votes 0 epoch 8 others b c told a b c"]

a StatefulSet that starts its pods one after the other continues while the group waits:
  about: the last master's pod is created last, and each pod only when the one before is Ready
  show: [mark-pod]
  rounds:
    - redis: { a: replica none 1 keys=80 replid=history-4 aof=-60s }
      pods: { a: gate volume=data-0 }
      sentinels: { a: idle }
      service: { selects: c, record: c epoch 7 volume=data-2 }
      plan: [mark a in sync]
      says: [WaitingForLastMaster]
    - at: 5s
      redis: { b: replica none 1 keys=70 replid=history-5 aof=-90s }
      pods: { a: gate in-sync volume=data-0, b: gate volume=data-1 }
      sentinels: { b: idle }
      plan: [mark b in sync]
    - at: 10s
      redis: { d: replica none 1 keys=90 replid=history-6 aof=-50s }
      pods: { b: gate in-sync volume=data-1, d: gate volume=data-2 }
      sentinels: { d: idle }
      plan: ["promote d for recovery after none: votes 0 epoch 8 others a b told a b d"]

a replica that never restarted has more data than an older file of the same history:
  about: the new master died before the replica had copied from it; before this rule, a server with an old snapshot won (found by simulation, seed 730213)
  rounds:
    - redis:
        {
          a: replica none 1 keys=0 replid=history-9,
          b: replica none 1170 keys=13 replid=history-1 rdb=-60s,
          c: replica a 6450 keys=64 replid=history-1 down=1s,
        }
      pods: { a: volume=data-a, b: volume=data-b, c: volume=data-c }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 volume=data-a replid=history-2 }
      plan: ["promote c for recovery after none: votes 0 epoch 8 others a b told a b c"]

the only sentinel that monitors the group is silent, and the others are new:
  about: it could elect with sentinels that are being deleted; so the new ones monitor the recorded master, and a majority can vote (found by simulation, seed 820858)
  rounds:
    - redis:
        {
          a: replica none 1 keys=0 replid=history-9,
          b: replica a 5000 replid=history-1 down=2s,
          c: replica a 5000 replid=history-1 down=2s,
        }
      sentinels: { a: timeout, b: idle, c: idle }
      service: { selects: a, record: a epoch 7 replid=history-1 }
      plan: ["monitor at b: a quorum 2", "monitor at c: a quorum 2"]
    - at: 1s
      sentinels: { b: a 0, c: a 0 }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others a c told b c"]

the group waits for a pod that has started and will soon answer:
  about: before this rule, another pod with less data was promoted in that moment (found by simulation, seed 700129)
  rounds:
    - redis: { a: refused, b: replica none 1 keys=52 replid=history-8 aof=-60s, c: unknown }
      pods: { a: ended }
      sentinels: { a: a 7, b: a 7, c: unknown }
      service: { selects: a, record: a epoch 7 replid=history-2 }
      plan: []
    - at: 10s
      plan: []
      because: ["c (10.0.0.3) has not answered yet"]
    - at: 11s
      redis: { c: replica none 1 keys=61 replid=history-9 aof=-30s }
      sentinels: { c: a 7 }
      plan: ["promote c for recovery after none: votes 0 epoch 8 others b told a b c"]

the recorded master has no preference if Sentinel replaced it before the outage:
  about: redis-ha was down and recorded nothing, but the files of the sentinels have a higher epoch
  rounds:
    - redis:
        { d: replica none 1 keys=80 replid=history-4 aof=-600s, e: refused, f: replica none 1 keys=85 replid=history-6 aof=-40s }
      pods: { d: volume=data-0, e: volume=data-1, f: volume=data-2 }
      sentinels: { d: a 7, e: b 8, f: b 8 }
      service: { selects: a, record: a epoch 7 volume=data-0 }
      plan: []
      because: [volume data-1 of pod e]
    - at: 2s
      redis: { e: replica none 1 keys=90 replid=history-5 aof=-30s }
      plan: ["promote e for recovery after none: votes 0 epoch 9 others d f told d e f"]
      because: [newest data files]

the recorded history has no preference either if Sentinel replaced that master:
  about: the snapshot of the later master has a history that the record does not know
  rounds:
    - redis: { d: replica none 100 replid=history-1 rdb=-600s, e: replica none 900 replid=history-2 rdb=-30s }
      pods: { d: volume=data-0, e: volume=data-1 }
      sentinels: { d: a 7, e: b 8 }
      service: { selects: a, record: a epoch 7 volume=data-0 replid=history-1 }
      plan: ["promote e for recovery after none: votes 0 epoch 9 others d told d e"]

the wait for other pods begins when the first server is back:
  about: all containers restart after the same back-off, and the first one may have old data (found by simulation, seed 3220319)
  rounds:
    - redis: { a: refused, b: refused, c: refused }
      pods: { a: container-ended, b: container-ended, c: container-ended }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 replid=history-2 }
      plan: []
    - at: 10s
      redis: { c: replica none 1 keys=48 replid=history-8 aof=-60s }
      pods: { c: restarts=2 }
      plan: []
      because: ["not up yet: a, b"]
    - at: 10500ms
      redis: { a: replica none 1 keys=71 replid=history-9 aof=-11s, b: replica none 1 keys=70 replid=history-7 aof=-11s }
      pods: { a: restarts=2, b: restarts=2 }
      plan: ["promote a for recovery after none: votes 0 epoch 8 others b c told a b c"]

a server whose pod was deleted by force is promoted if only this server has the newest data:
  about: the other servers were killed and restarted with old snapshots (found by simulation, seed 3244051)
  rounds:
    - redis:
        a: replica c 7140 keys=64 replid=history-3 down=0s
        b: replica none 990 keys=11 replid=history-1 rdb=-60s
        c: replica none 630 keys=7 replid=history-1 rdb=-70s
      pods: { a: orphan }
      sentinels: { b: c 9, c: c 9 }
      service: { selects: c, record: c epoch 9 replid=history-3 }
      plan: ["promote a for recovery after none: votes 2 epoch 10 others b c told b c"]

a server whose pod was deleted by force is not promoted if another server has the same data:
  rounds:
    - redis:
        a: replica c 7140 keys=64 replid=history-3 down=0s
        b: replica none 7140 keys=64 replid=history-3 rdb=-1s
        c: replica none 630 keys=7 replid=history-1 rdb=-70s
      pods: { a: orphan }
      sentinels: { b: c 9, c: c 9 }
      service: { selects: c, record: c epoch 9 replid=history-3 }
      plan: ["promote b for recovery after none: votes 0 epoch 10 others a c told b c"]

the group waits for a crashed container, because its emptyDir may have newer files:
  about: the kubelet restarts the containers after different back-offs (found by simulation, seed 3246410)
  rounds:
    - redis:
        { a: refused, b: replica none 1 keys=52 replid=history-8 aof=-60s, c: replica none 1 keys=50 replid=history-9 aof=-70s }
      pods: { a: container-ended }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 replid=history-2 }
      plan: []
    - at: 119s
      plan: []
      because: ["not up yet: a"]
    - at: 120s
      when: recovery-wait is over
      plan: ["promote b for recovery after none: votes 0 epoch 8 others c told a b c"]

the group waits for a pod whose former address belongs to another pod:
  about: the node has restarted, and its kubelet has not reported the new address yet (found by simulation, seed 3246410)
  rounds:
    - redis: { b: replica none 1890 keys=21 rdb=-60s, c: replica none 0 keys=0 of-pod=uid-x }
      sentinels: { b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 replid=history-2 }
      plan: []
    - at: 10s
      plan: []
      because: ["not up yet: c"]

a server whose pod was deleted by force is not preferred to an append-only file:
  about: the file has no offset, so it may have newer data
  rounds:
    - redis: { a: replica c 700 keys=7 replid=history-3 down=60s, b: replica none 1 keys=64 replid=history-9 aof=-1s }
      pods: { a: orphan }
      sentinels: { b: c 9 }
      service: { selects: c, record: c epoch 9 replid=history-3 }
      plan: ["promote b for recovery after none: votes 0 epoch 10 others a told b"]

the group does not wait long for a crashed container while the only copy of the data is ending:
  rounds:
    - redis: { a: refused, b: replica none 4000 keys=90, c: replica none 0 keys=0 }
      pods: { a: container-ended, b: orphan terminating }
      sentinels: { a: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 5s
      plan: ["promote b for recovery after none: votes 0 epoch 8 others c told a c"]

the wait for other pods begins with the first server, also if the kubelet has not reported their crash:
  about: the sentinels answered during the whole back-off, and that time must not count (a variant of seed 3220319 of the simulation)
  rounds:
    - redis: { a: refused, b: refused, c: refused }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 replid=history-2 }
      plan: []
    - at: 10s
      redis: { c: replica none 1 keys=48 replid=history-8 aof=-60s }
      plan: []
      because: ["not up yet: a, b"]

a restarted master with an old snapshot is not chosen while a replica has missed one answer:
  about: the replica would copy the snapshot, and all later writes would be lost
  rounds:
    - redis: { a: master 1000, b: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 1s
      redis: { a: replica none 500 rdb=-60s, b: timeout followed=a }
      plan: []

servers that save outside their volumes start empty:
  about: no volume can have their data, and a plain Redis would start empty too
  rounds:
    - redis: { a: replica none 0 keys=0 outside-volume, b: replica none 0 keys=0 outside-volume }
      pods: { a: volume=data-0, b: volume=data-1 }
      sentinels: { a: idle, b: idle }
      service: { selects: x, record: x epoch 7 volume=data-0 }
      plan: ["promote a for recovery after none: votes 0 epoch 8 others b told a b"]
