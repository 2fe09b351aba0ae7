a master with appendfsync always is waited for, and is the master again:
  about: its file has every acknowledged write, and nobody can see whether the replicas have the last one
  show: [configure-redis]
  rounds:
    - &always
      redis: { a: master 1000 fsync=always, b: replica a 1000 fsync=always, c: replica a 1000 fsync=always }
      pods: &volumes { a: volume=data-a, b: volume=data-b, c: volume=data-c }
      sentinels: &watching { a: a 7, b: a 7, c: a 7 }
      service: &recorded { selects: a, record: a epoch 7 since=-60s }
      plan: []
    - &killed
      at: 2ms
      redis: { a: refused, b: replica a 1000 down=0s fsync=always, c: replica a 1000 down=0s fsync=always }
      plan: [configure b replica-priority=0, configure c replica-priority=0]
      says: [WaitingForLastMaster]
      because: [may have writes that no replica has, redis-ha.io/promote=POD]
      state: masterless
    - &loading
      at: 2s
      redis:
        a: replica none 1 replid=new aof=0s loading
        b: replica a 1000 down=2s fsync=always withdrawn
        c: replica a 1000 down=2s fsync=always withdrawn
      plan: []
    - at: 3s
      redis: { a: replica none 1 keys=100 replid=new aof=0s }
      plan: ["promote a for recovery after none: votes 2 epoch 8 others b c told a b c"]
    - at: 4s
      when: one replica has its full sync, and the other is in it
      redis:
        a: master 50 replid=history-2 fsync=always
        b: replica a 50 replid=history-2 fsync=always withdrawn
        c: replica a 1000 syncing fsync=always withdrawn
      sentinels: { a: a 8, b: a 8, c: a 8 }
      service: { record: a epoch 8 replid=history-2 }
      plan: [configure b replica-priority=100]
      withholds: [replica-priority]

a restarted master waits for the sentinels while they could still elect a replica:
  about: the handlers did not reach the replicas in time to withdraw them
  rounds:
    - *always
    - { <<: *killed, plan: [] }
    - at: 4s
      redis: { a: replica none 1 keys=100 replid=new aof=0s }
      sentinels: { a: a 7, b: a 7 unanswered=4s, c: a 7 unanswered=4s }
      plan: []
    - at: 4.1s
      when: they have priority 0
      redis: { b: replica a 1000 down=4s fsync=always withdrawn, c: replica a 1000 down=4s fsync=always withdrawn }
      plan: ["promote a for recovery after none: votes 2 epoch 8 others b c told a b c"]

a queue that the last write has emptied stays empty:
  about: the replicas may still have the last job
  rounds:
    - *always
    - { <<: *killed, plan: [] }
    - at: 2s
      redis: { a: replica none 1 keys=0 replid=new aof=0s aof-used }
      plan: ["promote a for recovery after none: votes 2 epoch 8 others b c told a b c"]

a master that comes back without its file is replaced:
  about: the replicas get their priority back first, because Sentinel may have to choose one
  show: [configure-redis]
  rounds:
    - *always
    - *killed
    - *loading
    - at: 3s
      redis: { a: replica none 1 keys=0 replid=new }
      plan: &restored [configure b replica-priority=100, configure c replica-priority=100]
    - at: 4s
      redis: { b: replica a 1000 down=4s fsync=always, c: replica a 1000 down=4s fsync=always }
      plan: &replaced ["promote b c for failover after a: votes 2 epoch 8 others a c told a b c"]

the wait ends after a minute without progress:
  about: a server in a crash loop must not keep the group down
  rounds:
    - *always
    - { <<: *killed, plan: [] }
    - { at: 59s, plan: [], says: [WaitingForLastMaster] }
    - { at: 61s, plan: &failover ["promote b c for failover after a: votes 2 epoch 8 others c told a b c"] }

a load that makes progress may take longer than a minute:
  about: size changes how long it takes, never what is lost
  rounds:
    - *always
    - { <<: *killed, plan: [] }
    - { at: 50s, redis: { a: replica none 1 replid=new aof=0s loading loaded=10 }, plan: [] }
    - { at: 100s, redis: { a: replica none 1 replid=new aof=0s loading loaded=20 }, plan: [] }
    - { at: 150s, plan: [], says: [WaitingForLastMaster] }
    - { at: 161s, plan: *replaced }

the wait ends when the pod is deleted:
  about: its container does not start again
  rounds:
    - *always
    - { <<: *killed, plan: [] }
    - { at: 1s, pods: { a: volume=data-a terminating }, plan: *failover }

a lost node is not waited for:
  about: also with appendfsync always
  rounds:
    - *always
    - at: 1s
      redis: { a: timeout, b: replica a 1000 fsync=always, c: replica a 1000 fsync=always }
      sentinels: { a: timeout, b: a 7 s_down, c: a 7 s_down }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told b c"]

everysec with replicas in step fails over at once:
  about: that setting allows the loss of the last second
  rounds:
    - &everysec
      <<: *always
      redis: { a: master 1000 fsync=everysec, b: replica a 1000 fsync=everysec, c: replica a 990 fsync=everysec }
    - at: 2ms
      redis: { a: refused, b: replica a 1000 down=0s fsync=everysec, c: timeout followed=a for=5s }
      plan: ["promote b for failover after a: votes 2 epoch 8 others none told a b c"]

everysec with replicas that are behind waits:
  about: the master had answered with a higher offset
  rounds:
    - *everysec
    - &behind
      at: 2ms
      redis: { a: refused, b: replica a 999 down=0s fsync=everysec, c: replica a 990 down=0s fsync=everysec }
      plan: []
      says: [WaitingForLastMaster]

everysec with blocked replicas waits, also after they have answered:
  about: the master has taken writes since its last answer, and the replicas have only what their sockets held
  rounds:
    - *everysec
    - { at: 2ms, redis: { a: refused, b: timeout followed=a, c: timeout followed=a }, plan: [], says: [WaitingForLastMaster] }
    - at: 2s
      redis: { b: replica a 2000 down=0s fsync=everysec, c: replica a 2000 down=0s fsync=everysec }
      plan: []
      says: [WaitingForLastMaster]

everysec with durability replicated fails over:
  about: a running fsync can keep a write out of the file that WAIT has confirmed
  rounds:
    - { <<: *everysec, settings: { minReplicasToWrite: 1 } }
    - { <<: *behind, plan: *failover, says: [MasterDead] }

a master without a complete append-only file is replaced:
  about: it took over before its first rewrite had ended
  rounds:
    - { <<: *always, redis: { a: master 1000 fsync=always first-rewrite, b: replica a 1000, c: replica a 1000 } }
    - { <<: *killed, plan: *failover, says: [MasterDead], because: [] }

a master without an append-only file is replaced, however far the replicas are behind:
  about: its snapshot is older still
  rounds:
    - { <<: *always, redis: { a: master 1000, b: replica a 500, c: replica a 400 } }
    - { at: 2ms, redis: { a: refused, b: replica a 500 down=0s, c: replica a 400 down=0s }, plan: *failover }

a new leader goes on with the wait:
  about: the priorities show that the former leader had begun it
  rounds:
    - <<: *always
      redis: { a: refused, b: replica a 1000 down=3s fsync=everysec withdrawn, c: replica a 990 down=3s fsync=everysec withdrawn }
      says: [WaitingForLastMaster]

a replica without an append-only file gets its priority back too:
  about: Sentinel and the preStop hook would otherwise have no candidate
  show: [configure-redis]
  rounds:
    - { <<: *always, redis: { a: master 1000 fsync=always, b: replica a 1000, c: replica a 1000 } }
    - { <<: *killed, redis: { a: refused, b: replica a 1000 down=0s, c: replica a 1000 down=0s } }
    - at: 4s
      redis:
        {
          a: master 50 replid=history-2 fsync=always,
          b: replica a 50 replid=history-2 withdrawn,
          c: replica a 50 replid=history-2 withdrawn,
        }
      sentinels: { a: a 8, b: a 8, c: a 8 }
      service: { record: a epoch 8 replid=history-2 }
      plan: *restored

a master that ends again before its first write is replaced:
  about: its disk is full. The replicas have every write, although they have the replication ID from before the restart
  rounds:
    - *always
    - &first-crash {
        <<: *killed,
        redis: { a: refused was-master, b: replica a 1000 down=0s, c: replica a 1000 down=0s },
        plan: [],
      }
    - &back
      at: 2s
      redis: { a: replica none 1 keys=100 replid=new aof=0s run=2 writes=7 min=0 }
      pods: { a: volume=data-a restarts=1 }
      plan: ["promote a for recovery after none: votes 2 epoch 8 others b c told a b c"]
    - &master-again
      at: 30s
      redis:
        a: master 1 keys=100 replid=history-2 fsync=always run=2 writes=7 standing=good
        b: replica a 1000 down=30s syncing withdrawn standing=copying
        c: replica a 1000 down=30s syncing withdrawn standing=copying
      sentinels: { a: a 8, b: a 8, c: a 8 }
      service: { record: a epoch 8 replid=history-2 }
      plan: []
    - &second-crash
      at: 31s
      redis: { a: refused was-master run=2 replid=history-2 }
      plan: ["promote b c for failover after a: votes 2 epoch 9 others c told a b c"]

a master that ends again after a write is waited for, takes no more writes, and gives its role away:
  about: only its file has that write, and the next one could end it before a replica has synced
  show: [configure-redis]
  rounds:
    - *always
    - { <<: *first-crash, plan: [configure b replica-priority=0, configure c replica-priority=0] }
    - *back
    - &written
      <<: *master-again
      redis:
        a: master 50 replid=history-2 fsync=always run=2 writes=8
        b: replica a 1000 down=30s syncing withdrawn
        c: replica a 1000 down=30s syncing withdrawn
    - { <<: *second-crash, plan: [], says: [WaitingForLastMaster] }
    - at: 41s
      redis: { a: replica none 1 keys=100 replid=new aof=30s run=3 min=0 }
      pods: { a: volume=data-a restarts=2 }
      plan: [configure a min-replicas-to-write=3]
    - at: 42s
      redis: { a: replica none 1 keys=100 replid=new aof=30s run=3 min=3 }
      plan: ["promote a for recovery after none: votes 0 epoch 9 others b c told a b c"]
    - at: 43s
      when: Redis would count the replicas while they load
      redis: { a: master 1 keys=100 replid=history-3 fsync=always run=3 min=3 }
      sentinels: { a: a 9, b: a 9, c: a 9 }
      service: { record: a epoch 9 replid=history-3 }
      plan: []
    - at: 45s
      redis: { a: master 20 replid=history-3 fsync=always run=3 min=3, b: replica a 20 replid=history-3 }
      plan: ["handover a to b: votes 2 epoch 10 others c told a b c"]

a master that ends again is replaced at once if a replica has synced:
  rounds:
    - *always
    - *first-crash
    - *back
    - &synced
      <<: *master-again
      redis:
        {
          a: master 50 replid=history-2 fsync=always run=2 writes=8,
          b: replica a 50 replid=history-2,
          c: replica a 50 replid=history-2,
        }
    - &crash-beside-replicas
      <<: *second-crash
      redis: { a: refused was-master run=2, b: replica a 50 down=0s replid=history-2, c: replica a 50 down=0s replid=history-2 }

it is waited for again if the replicas are behind:
  rounds:
    - *always
    - *first-crash
    - *back
    - *synced
    - <<: *second-crash
      redis: { a: refused was-master run=2, b: replica a 40 down=0s replid=history-2, c: replica a 40 down=0s replid=history-2 }
      plan: []
      says: [WaitingForLastMaster]

a crash after ten minutes is a first one:
  rounds:
    - *always
    - *first-crash
    - *back
    - *synced
    - { <<: *crash-beside-replicas, at: 610s, plan: [], says: [WaitingForLastMaster] }

a master whose replicas have crashed as often is waited for again:
  about: no other pod is better
  rounds:
    - *always
    - *first-crash
    - *back
    - { <<: *synced, pods: { b: volume=data-b restarts=1, c: volume=data-c restarts=1 } }
    - { <<: *crash-beside-replicas, plan: [], says: [WaitingForLastMaster] }
