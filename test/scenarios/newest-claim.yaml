an old claim never wins over a newer one that exists:
  about: the wait for a pool's newest claim ends in a halt, until that claim is deleted
  rounds:
    - redis: { b: replica none 400 replid=old rdb=-60s }
      pods: { b: volume=data }
      sentinels: { b: idle }
      service: &recorded { selects: a, record: a epoch 7 volume=data-1-redis-ha }
      pool: unread
      plan: []
    - pool: &moved { original: data, siblings: [data-1-redis-ha], current: [data-1-redis-ha], hasPlainPod: false }
      plan: []
      says: [WaitingForLastMaster]
    - { at: 200s, plan: [mark service halted HaltedDataMissing], because: [data-1-redis-ha has the newest data, promote=] }
    - at: 201s
      pool: { original: data, siblings: [], current: [data], hasPlainPod: false }
      plan: ["promote b for recovery after none: votes 0 epoch 8 others none told b"]

an old claim does not bring back deleted keys:
  about: the last master was empty
  rounds:
    - redis: { b: replica none 400 replid=old rdb=-60s, c: replica none 900 keys=0 rdb=-5s }
      pods: &both { b: volume=data, c: volume=data-1-redis-ha }
      sentinels: { b: idle, c: idle }
      service: *recorded
      pool: *moved
      plan: ["promote c for recovery after none: votes 0 epoch 8 others b told b c"]

the newest claim wins without a master record:
  about: the Services were deleted too, and the old claim has the younger file
  rounds:
    - redis: { b: replica none 400 replid=old rdb=-1s }
      pods: { b: volume=data }
      sentinels: { b: idle }
      service: {}
      pool: *moved
      plan: []
    - { at: 200s, plan: [], because: [data-1-redis-ha has the newest data] }
    - { at: 201s, redis: { c: replica none 900 rdb=-60s }, pods: *both, sentinels: { c: idle }, plan: [claim c] }

a plain pod overwrites a sibling only if the original is current:
  about: a second adoption finds the files of the first
  rounds:
    - redis: { a: replica none 400 replid=old rdb=-60s }
      pods: { a: volume=data-1-redis-ha }
      sentinels: { a: idle }
      service: {}
      outside: { p: master 500 no-report replid=p }
      pool: { original: data, siblings: [data-1-redis-ha], current: [data-1-redis-ha], hasPlainPod: true }
      plan: []
      because: [different data, delete pvc data-1-redis-ha]
    - pool: { original: data, siblings: [data-1-redis-ha], current: [data], hasPlainPod: true }
      plan: [copy from p to a]

the record that outlasts the way back starts no recovery:
  about: the plain pod has taken over, and has newer writes
  rounds:
    - redis: { a: replica p 1000 replid=p }
      pods: { a: volume=data-1-redis-ha terminating }
      sentinels: { a: idle }
      service: *recorded
      outside: { p: master 1100 no-report replid=p }
      pool: { original: data, siblings: [data-1-redis-ha], current: [data-1-redis-ha], hasPlainPod: true }
      plan: []
    - when: the Deployment is annotated again at once
      redis: { a: null, b: replica none 1000 rdb=-1s }
      pods: { a: null, b: volume=data-1-redis-ha }
      sentinels: { a: null, b: idle }
      pool: { original: data, siblings: [data-1-redis-ha], current: [data], hasPlainPod: true }
      plan: [copy from p to b]

a silence in a long load is no halt:
  about: the load has used up recovery-wait, and the server then reads one large value
  rounds:
    - redis: &loads { b: replica none 400 replid=old rdb=-60s, c: replica none 900 rdb=-5s loading }
      pods: *both
      sentinels: { b: idle, c: idle }
      service: *recorded
      pool: *moved
      plan: []
    - { at: 300s, redis: { c: timeout was-loading for=20s }, plan: [], because: [is loading its data] }
    - { at: 500s, redis: { c: timeout was-loading for=220s }, plan: [mark service halted HaltedDataMissing] }

a silence in a long load lets no older volume win:
  about: the same without a pool, where the wait for a volume ends by itself
  rounds:
    - redis: *loads
      pods: *both
      sentinels: { b: idle, c: idle }
      service: *recorded
      plan: []
    - { at: 300s, redis: { c: timeout was-loading for=20s }, plan: [], because: [is loading its data] }
    - at: 310s
      redis: { c: replica none 900 rdb=-5s }
      plan: ["promote c for recovery after none: votes 0 epoch 8 others b told b c"]
