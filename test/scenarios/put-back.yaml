# test/boot/restores.test.ts has the table of restores, with facts from real servers. These are the waits and the rarer cases.
the question stays open while the pod with the backup restarts:
  rounds:
    - redis: { a: &own replica none 5000 keys=7 rdb=-60s, b: &backup replica none 4000 keys=1000 rdb=-300s copied=-20s }
      pods: &new { a: volume=data-0 created=3600s, b: volume=data-1 created=3600s }
      claims: &claims { data-0: -900s, data-1: -900s }
      sentinels: &idle { a: idle, b: idle }
      service: &stopped { selects: x, record: x epoch 7 volume=data-0 since=-600s, joined: { data-0: -600s, data-1: -600s } }
      plan: &asks [mark service halted HaltedSourcesDiffer]
      because: [data-1 (1000 keys), promote=b, data-0 (7 keys), promote=a]
    - { at: 300s, pods: { b: volume=data-1 terminating }, service: { halted: "HaltedSourcesDiffer: choose" }, plan: *asks }
    - { at: 305s, pods: { b: null }, redis: { b: null }, sentinels: { b: null }, plan: *asks, because: [data-1 cannot be read] }
    - when: the user deletes that PVC
      claims: { data-0: -900s }
      plan: ["promote a for recovery after none: votes 0 epoch 8 others none told a"]

a copy from before the volume's last pod is the group's own data:
  rounds:
    - redis: { a: *own, b: replica none 4000 keys=1000 rdb=-800s copied=-700s }
      pods: *new
      claims: *claims
      sentinels: *idle
      service: *stopped
      plan: &recovers ["promote a for recovery after none: votes 0 epoch 8 others b told a b"]

the file of a full sync is no backup:
  rounds:
    - redis: { a: *own, b: replica none 4000 keys=1000 rdb=-300s received=-300s }
      pods: *new
      claims: *claims
      sentinels: *idle
      service: *stopped
      plan: *recovers
    - when: it looks copied after a power cut, because the clocks differ
      redis: { b: *backup }
      service: { record: a epoch 7 since=-600s }
      plan: *recovers
    - when: it was overwritten with the newer dump of another server
      redis: { b: replica none 4000 keys=1000 replid=foreign rdb=-30s received=-20s }
      plan: *asks

a stopped group waits a minute for a pod that starts:
  rounds:
    - { redis: { a: *own, b: refused }, pods: *new, claims: *claims, sentinels: *idle, service: *stopped, plan: [] }
    - { at: 59s, plan: [], because: [waits for a server on the PVC data-1] }
    - { at: 60s, plan: &alone ["promote a for recovery after none: votes 0 epoch 8 others none told a b"] }

a stopped group waits as long for a pod without a node, and then says what it will overwrite:
  rounds:
    - redis: { a: *own, b: "-" }
      pods: &pending { a: volume=data-0 created=3600s, b: volume=data-1 created=3600s no-node no-ip pending }
      claims: *claims
      sentinels: { a: idle }
      service: *stopped
      plan: []
    - { at: 59s, plan: [], because: [waits for a server on the PVC data-1] }
    - at: 60s
      plan: &first ["promote a for recovery after none: votes 0 epoch 8 others none told a"]
      says: [SourcePassedOver, Stalled]
      because: [no server has started on the PVC data-1]

a stopped group waits only briefly for a pod whose PVC has never had a volume:
  rounds:
    - redis: { a: *own, b: "-" }
      pods: *pending
      claims: { data-0: -900s, data-1: -900s unbound }
      sentinels: { a: idle }
      service: *stopped
      plan: []
    - { at: 16s, plan: *first, says: [] }

a stopped group does not wait for a pod that crashes:
  rounds:
    - redis: { a: *own, b: refused }
      pods: { a: volume=data-0 created=3600s, b: volume=data-1 created=3600s restarts=1 }
      claims: *claims
      sentinels: *idle
      service: *stopped
      plan: *alone

the last master waits for a load only if those files were copied:
  rounds:
    - redis: { a: replica none 1 keys=7 replid=new aof=-60s, b: replica none 1 keys=0 replid=b loading aof=-300s copied=-20s }
      pods: *new
      claims: *claims
      sentinels: *idle
      service: *stopped
      plan: []
    - { at: 600s, plan: [] }
    - { redis: { b: replica none 1 keys=0 replid=b loading aof=-300s saved=-300s }, plan: *recovers }

an empty group asks if an older boot script has loaded a dump of another server:
  about: Sentinel's hello messages raise the offset of a group to which no client has written
  rounds:
    - redis: { a: replica none 1 keys=1000 replid=foreign rdb=-300s, b: replica none 9840 keys=0 rdb=-60s }
      pods: *new
      claims: *claims
      sentinels: *idle
      service: *stopped
      plan: *asks
      because: [promote=a, promote=b]

file times alone do not let an empty volume win without a master record:
  rounds:
    - redis: { a: replica none 1 keys=1000 replid=a aof=-300s aof-used, b: replica none 1 keys=0 replid=b aof=-60s aof-used }
      pods: { a: volume=data-0, b: volume=data-1 }
      sentinels: *idle
      service: {}
      plan: *asks

two different backups make the group ask:
  rounds:
    - redis: { a: replica none 1 keys=50 replid=foreign rdb=-200s copied=-30s, b: *backup }
      pods: *new
      claims: *claims
      sentinels: *idle
      service: *stopped
      plan: *asks
      because: [promote=a, promote=b]
    - when: they have the same number of keys
      redis:
        a: replica none 1 keys=1000 replid=a rdb=-200s copied=-30s content=monday
        b: replica none 1 keys=1000 replid=b rdb=-900s copied=-20s content=sunday
      plan: *asks
    - when: a backup tool has copied both volumes of a running group
      redis:
        a: replica none 1 keys=1002 replid=a aof=-298s copied=-30s
        b: replica none 1 keys=1000 replid=b aof=-300s copied=-20s
      plan: *recovers

the archive does not overwrite a backup:
  rounds:
    - settings: { archive: { kind: s3, bucket: backups, path: cache } }
      redis: { a: *backup, b: *backup }
      pods: *new
      claims: *claims
      sentinels: *idle
      archivers: *idle
      service: *stopped
      plan: [order a play archive]
    - { archivers: { a: plays=ready offset=6000 }, plan: *asks, because: [promote=a, restore=latest] }

files that the stop has not left are a restore, and those that it has left never are:
  rounds:
    - redis:
        a: replica none 1 keys=7 replid=a aof=-60s saved=-5s stopped=-60s
        b: replica none 1 keys=1000 replid=b aof=-20s copied=-5s
      pods: *new
      claims: *claims
      sentinels: *idle
      service: *stopped
      plan: *asks
    - when: a replica that was behind has ended late
      redis: { b: replica none 1 keys=1000 replid=b aof=-20s saved=-5s stopped=-20s }
      plan: *recovers
    - when: its whole folder was put back from a stop before its last pod
      redis: { b: replica none 1 keys=1000 replid=b aof=-700s saved=-5s stopped=-700s }
      plan: *asks
    - when: only its present pod has run beside a master, which has crashed since
      pods: { b: volume=data-1 created=2900s }
      plan: *recovers
    - when: it has had no pod since that stop
      pods: *new
      service: { joined: { data-0: -600s, data-1: -800s } }
      plan: *recovers

a promotion while the pods end does not make the files of the first stop a restore:
  rounds:
    - redis:
        a: replica none 1 keys=7 replid=a aof=-60s saved=-5s stopped=-68s
        b: replica none 1 keys=7 replid=b aof=-75s saved=-5s stopped=-75s
      pods: *new
      claims: *claims
      pool: { original: data-0, siblings: [data-1], current: [data-0, data-1], hasPlainPod: false }
      sentinels: *idle
      service: { selects: x, record: x epoch 7 volume=data-0 since=-62s, joined: { data-0: -600s, data-1: -600s } }
      plan: *recovers
    - when: a later pod has run on that PVC
      redis: { b: replica none 1 keys=1000 replid=b aof=-700s saved=-5s stopped=-700s }
      plan: *asks

a pod on a replaced PVC does not win by being deleted:
  rounds:
    - redis: { a: replica none 1 keys=1000 replid=a aof=-300s, b: replica none 1 keys=0 replid=b aof=-60s aof-used }
      pods: { a: volume=data-0 terminating, b: volume=data-1 }
      claims: { data-0: -20s, data-1: -900s }
      sentinels: *idle
      service: *stopped
      plan: *asks

a StatefulSet starts its next pod while the first one loads:
  show: [mark-pod]
  rounds:
    - redis: { a: &loads replica none 1 keys=3 rdb=-60s loading }
      pods: { a: &starts volume=data-0 gate stateful unlabelled }
      sentinels: { a: idle }
      service: *stopped
      plan: [mark a in sync]
      because: [loading its data]
    - { when: it is too busy to answer, redis: { a: timeout }, plan: [mark a in sync] }
    - { when: the master Service was deleted, service: { selects: null, record: null, joined: null }, plan: [mark a in sync] }
    - { when: a rollout could end a plain pod, outsideUnread: true, plan: [] }

a pod that loads stays unready if that would not help, or a rollout could end more than a load:
  show: [mark-pod]
  rounds:
    - when: it belongs to a Deployment, which starts all pods at once
      redis: { a: *loads }
      pods: { a: volume=data-0 gate unlabelled }
      sentinels: { a: idle }
      service: *stopped
      plan: []
    - { when: it has no volume, pods: { a: gate stateful unlabelled }, plan: [] }
    - { when: it does not run, redis: { a: refused }, pods: { a: *starts }, plan: [] }
    - { when: the handlers cannot reach it, redis: { a: timeout }, sentinels: { a: timeout }, plan: [] }
    - when: another pod has run beside a master
      redis: { a: *loads, b: replica x 900 replid=foreign down=60s }
      pods: { b: volume=data-1 gate stateful }
      sentinels: { a: idle }
      plan: []
      because: [loading its data]

the times of a copy do not choose between the volumes of a new release:
  rounds:
    - redis: &copies
        a: replica none 1 keys=101 replid=a aof=-30s copied=-30s
        b: replica none 1 keys=60 replid=b aof=-20s copied=-20s
      pods: { a: volume=data-0, b: volume=data-1 }
      claims: { data-0: -40s, data-1: -40s }
      sentinels: *idle
      service: {}
      plan: *asks
      because: [promote=a, promote=b]
    - when: only the numbers of keys are equal
      redis: { b: replica none 1 keys=101 replid=b aof=-20s copied=-20s }
      plan: *asks
    - when: the files are equal
      redis:
        a: replica none 1 keys=101 replid=a aof=-30s copied=-30s content=x
        b: replica none 1 keys=101 replid=b aof=-20s copied=-20s content=x
      plan: [claim a]
    - when: the copy has the notes of the stop, which keep the times
      redis:
        a: replica none 1 keys=101 replid=a aof=-305s saved=-30s stopped=-300s
        b: replica none 1 keys=60 replid=b aof=-300s saved=-20s stopped=-300s
      plan: [claim b]

a master record chooses between copied volumes only if it names one of them:
  rounds:
    - redis: *copies
      pods: *new
      claims: *claims
      sentinels: *idle
      service: *stopped
      plan: *recovers
    - { when: the PVCs are new too, claims: { data-0: -40s, data-1: -40s }, plan: *recovers }
    - when: they have other names
      at: 1s
      service: { record: x epoch 7 volume=former-0 since=-600s, joined: { former-0: -600s } }
      plan: []
    - { at: 125s, plan: *asks }
