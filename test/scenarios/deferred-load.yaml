the master is lost while a replica has not loaded its newer snapshot:
  about: the replica looks empty, then restarts; neither lets the last master's older snapshot win
  rounds:
    - redis: { a: replica none 4000 rdb=-60s, b: replica none 1 keys=0 replid=history-5 rdb=-30s deferred }
      pods: { a: volume=data-a, b: volume=data-b }
      sentinels: { a: idle, b: idle }
      service: { selects: a, record: a epoch 7 volume=data-a }
      plan: []
      notices: [WaitingForPods]
    - redis: { a: replica none 4000 rdb=-60s, b: refused deferred }
      plan: []
      notices: [WaitingForPods]
    - redis: { a: replica none 4000 rdb=-60s, b: replica none 5000 rdb=-30s }
      plan: ["promote b for recovery after none: votes 0 epoch 8 others a told a b"]

the last master's append-only file does not wait for a replica that restarts to load:
  rounds:
    - redis: { a: replica none 1 keys=80 replid=history-4 aof=-30s, b: refused deferred }
      pods: { a: volume=data-a, b: volume=data-b }
      sentinels: { a: idle, b: idle }
      service: { selects: a, record: a epoch 7 volume=data-a }
      plan: ["promote a for recovery after none: votes 0 epoch 8 others none told a b"]

a server that has had its copy of an empty group is not waited for:
  rounds:
    - redis: { a: replica none 4000 rdb=-60s, b: replica none 3000 keys=0 deferred }
      pods: { a: volume=data-a, b: volume=data-b }
      sentinels: { a: idle, b: idle }
      service: { selects: a, record: a epoch 7 volume=data-a }
      plan: ["promote a for recovery after none: votes 0 epoch 8 others b told a b"]

a long load of another server does not use up the wait for one that restarts to load:
  rounds:
    - redis: { a: replica none 4000 rdb=-60s loading, b: replica none 1 keys=0 replid=history-5 rdb=-30s deferred }
      pods: { a: volume=data-a, b: volume=data-b }
      sentinels: { a: idle, b: idle }
      service: { selects: a, record: a epoch 7 volume=data-a }
      plan: []
      notices: [WaitingForPods]
      settings: { recoveryWaitMs: 10000 }
    - at: 20s
      redis: { a: replica none 4000 rdb=-60s, b: refused deferred for=1s }
      plan: []
      notices: [WaitingForPods]
