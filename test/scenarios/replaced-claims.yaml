the original of a pool is restored from a snapshot:
  about: the group waits for its server, asks, and follows the choice
  rounds:
    - redis: { a: refused, b: replica none 900 rdb=-5s }
      pods: { a: volume=data, b: volume=data-1-redis-ha }
      sentinels: { a: idle, b: idle }
      service: &onSibling { selects: b, record: b epoch 7 }
      pool:
        &replaced {
          original: data,
          siblings: [data-1-redis-ha],
          current: [data-1-redis-ha],
          hasPlainPod: false,
          replaced: { name: data, createdAt: 0 },
        }
      plan: []
      because: [the PVC data was replaced]
    - at: 3s
      redis: { a: replica none 400 keys=1000 rdb=-86400s }
      plan: [mark service halted HaltedSourcesDiffer]
      because: [the replaced PVC data (1000 keys), redis-ha.io/promote=a, redis-ha.io/promote=b]
    - at: 200s
      service: { promote: a }
      plan: ["promote a for person after b: votes 0 epoch 8 others b told a b", mark service not halted]

a stranger at the address of a deleted pod does not hide a restore:
  about: it is a master, but that does not show that the group has kept running
  rounds:
    - redis: { a: replica none 400 keys=1000 rdb=-86400s, b: replica none 900 rdb=-5s, c: master 5 no-report }
      pods: { a: volume=data, b: volume=data-1-redis-ha, c: orphan }
      sentinels: { a: idle, b: idle }
      service: *onSibling
      pool: *replaced
      plan: [mark service halted HaltedSourcesDiffer]

the server of a force-deleted pod shows that the group has kept running:
  about: its boot report tells it from a stranger, so this is no restore after a stop
  rounds:
    - redis: { a: replica none 400 keys=1000 rdb=-86400s, b: replica none 900 rdb=-5s, c: master 950 }
      pods: { a: volume=data, b: volume=data-1-redis-ha, c: orphan }
      sentinels: { a: idle, b: idle }
      service: *onSibling
      pool: *replaced
      plan: ["promote c for recovery after none: votes 0 epoch 8 others a b told a b"]

the original of a pool is replaced by an empty claim:
  about: nobody has to choose
  rounds:
    - redis: { a: replica none 0, b: replica none 900 rdb=-5s }
      pods: { a: volume=data, b: volume=data-1-redis-ha }
      sentinels: { a: idle, b: idle }
      service: *onSibling
      pool: *replaced
      plan: ["promote b for recovery after none: votes 0 epoch 8 others a told a b"]

the replaced original gets no pod:
  about: the only pod runs on a sibling, and the next roll-out would overwrite the original
  rounds:
    - redis: { b: replica none 900 rdb=-5s }
      pods: { b: volume=data-1-redis-ha }
      sentinels: { b: idle }
      service: *onSibling
      pool: *replaced
      plan: [mark service halted HaltedSourcesDiffer]
      because: [a replaced PVC may have data, let a pod start on it, redis-ha.io/promote=b]

the replaced original has no volume yet:
  about: it has no data, so servers that restart in their pods recover without a person
  rounds:
    - redis: { b: replica none 900 rdb=-5s }
      pods: { b: volume=data-1-redis-ha }
      sentinels: { b: idle }
      service: *onSibling
      pool:
        {
          original: data,
          siblings: [data-1-redis-ha],
          current: [data-1-redis-ha],
          hasPlainPod: false,
          replaced: { name: data, createdAt: 0, isUnbound: true },
        }
      plan: ["promote b for recovery after none: votes 0 epoch 8 others none told b"]

the original is restored while the group runs:
  about: a master keeps its keys, and the user hears how to start from the claim
  rounds:
    - redis: { b: master 900 }
      pods: { b: volume=data-1-redis-ha }
      sentinels: { b: b 7 }
      service: *onSibling
      pool:
        {
          original: data,
          siblings: [data-1-redis-ha],
          current: [data-1-redis-ha],
          hasPlainPod: false,
          replaced: { name: data, createdAt: 0, hasDataSource: true },
        }
      plan: []
      because: [scale the workload to 0 and back]

a later claim of a StatefulSet is restored:
  about: its pod is created after the last master's, which must not be promoted meanwhile
  rounds:
    - redis: { a: replica none 900 rdb=-5s }
      pods: { a: volume=data-0 stateful }
      sentinels: { a: idle }
      service: &joined { selects: a, record: a epoch 7, joined: { data-0: -90s, data-1: -80s } }
      claims: &secondReplaced { data-0: -100s, data-1: -3s }
      plan: []
      because: [waits for a server on data-1]
    - at: 10s
      redis: { b: replica none 400 rdb=-86400s }
      pods: { b: volume=data-1 stateful }
      sentinels: { b: idle }
      plan: [mark service halted HaltedSourcesDiffer]
      because: [the replaced PVC data-1, redis-ha.io/promote=b, redis-ha.io/promote=a]

an empty claim whose pod does not start:
  about: the wait ends
  rounds:
    - redis: { a: replica none 900 rdb=-5s }
      pods: { a: volume=data-0 stateful }
      sentinels: { a: idle }
      service: *joined
      claims: *secondReplaced
      plan: []
    - { at: 200s, plan: ["promote a for recovery after none: votes 0 epoch 8 others none told a"] }

a snapshot takes long to restore:
  about: a claim with a dataSource is never passed over
  rounds:
    - redis: { a: replica none 900 rdb=-5s }
      pods: { a: volume=data-0 stateful }
      sentinels: { a: idle }
      service: *joined
      claims: { data-0: -100s, data-1: -3s data-source }
      plan: []
    - { at: 200s, plan: [mark service halted HaltedSourcesDiffer] }

all claims of a StatefulSet are restored:
  about: there is nothing to choose between
  rounds:
    - redis: &both { a: replica none 900 rdb=-86400s, b: replica none 400 rdb=-86400s }
      pods: &stateful { a: volume=data-0 stateful, b: volume=data-1 stateful }
      sentinels: { a: idle, b: idle }
      service: *joined
      claims: { data-0: -3s, data-1: -3s }
      plan: [&promoteA "promote a for recovery after none: votes 0 epoch 8 others b told a b"]

a claim that was made after the last promotion, and has followed the master:
  about: its keys are the group's
  rounds:
    - redis: *both
      pods: *stateful
      sentinels: { a: idle, b: idle }
      service: { selects: a, record: a epoch 7, joined: { data-0: -90s, data-1: -20s } }
      claims: { data-0: -100s, data-1: -30s }
      plan: [*promoteA]

a group that was stopped under release 0.2.0:
  about: its master record shows that the last master's claim was replaced
  rounds:
    - redis: *both
      pods: *stateful
      sentinels: { a: idle, b: idle }
      service: { selects: a, record: a epoch 7 }
      claims: { data-0: -3s, data-1: -100s }
      plan: [mark service halted HaltedSourcesDiffer]

a running group records its claims:
  about: once for each pod, and also for pods of an earlier release
  show: [record-claims]
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: refused }
      pods: { a: volume=data-0, b: volume=data-1, c: volume=data-2 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [record claims data-0 data-1]
    - when: they form a pool
      pool: { original: data-0, siblings: [data-1, data-2], current: [data-0, data-1], hasPlainPod: false }
      plan: [record claims data-0 data-1]
    - { at: 1s, service: { joined: { data-0: 0s, data-1: 0s } }, plan: [] }
