a pod that has never started has no vote:
  show: [set-sentinel]
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000, d: refused }
      pods: { d: pending }
      sentinels: { a: "a 7 knows=b,c quorum=2", b: "a 7 knows=a,c quorum=2", c: "a 7 knows=a,b quorum=2", d: refused }
      service: { selects: a, record: a epoch 7 }
      plan: ["forget at a: 10.0.0.4"]
    - at: 2s
      when: the node of a and d is lost
      redis: { a: timeout, d: timeout }
      sentinels: { a: timeout, b: "a 7 knows=a,c quorum=2 s_down", c: "a 7 knows=a,b quorum=2 s_down", d: timeout }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told b c"]

a sentinel that is cut off keeps its vote:
  rounds:
    - when: only the kubelet knows that it has run
      redis: { a: timeout, b: replica a 1000, c: replica a 1000, d: timeout }
      sentinels: { a: timeout, b: "a 7 knows=a,c quorum=2 s_down", c: "a 7 knows=a,b quorum=2 s_down", d: timeout }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 20s
      when: only a peer knows it
      pods: { d: pending }
      sentinels: { b: a 7 quorum=2 s_down }
      plan: []
      because:
        [
          "votes of 3 sentinels, and only 2",
          delete pod a --force,
          delete pod d --force,
          "--force. Only after that, and if the group has no master 20 s later",
        ]
    - at: 25s
      when: the master is proven dead
      redis: { a: refused for=5s }
      sentinels: { a: refused }
      plan: []
      because: [delete pod d --force, promote=b]

a pod that cannot start does not inherit the vote at its address:
  about: the sentinel lists the former pods a and c, whose addresses the new ones have got
  rounds:
    - redis: { a: refused, b: replica a 1000 down=1s, c: refused }
      pods: { a: pending, c: pending }
      sentinels: { a: refused, b: a 7, c: refused }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 15s
      plan: ["promote b for failover after a: votes 1 epoch 8 others none told b"]

the other voters were deleted:
  rounds:
    - redis: { b: replica a 1000 down=1s }
      sentinels: { b: "a 7 dead-peers=10.0.0.1,10.0.0.3" }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [WaitingForSentinel]
    - at: 15s
      plan: ["promote b for failover after a: votes 1 epoch 8 others none told b"]

a sentinel answers late as the master crashes:
  about: the advice to delete its healthy pod by force would lose a replica
  rounds:
    - redis: { a: refused, b: replica a 1000 down=1s, c: timeout }
      sentinels: { a: a 7, b: timeout, c: timeout }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [WaitingForSentinel]
      because: ["only 1 can vote. redis-ha waits for the others"]
    - at: 15s
      when: they stay silent
      plan: []
      says: [FailoverImpossible]
      because: [delete pod c --force, promote=b]

a voter that is being deleted may still run:
  rounds:
    - redis: { b: replica a 1000 down=1s, c: timeout }
      pods: { c: terminating }
      sentinels: { b: a 7 dead-peers=10.0.0.1, c: timeout }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 50s
      plan: []
      because: [delete pod c --force]

the pod on the last master's volume does not start:
  about: one pod alone does not recover without that data
  rounds:
    - redis: { a: "-", b: replica none 0 keys=5 aof=-60s down=600s, c: "-" }
      pods: { a: pending no-ip volume=data-a, b: volume=data-b, c: pending no-ip volume=data-c }
      sentinels: { a: "-", b: idle, c: "-" }
      service: { selects: a, record: a epoch 7 volume=data-a }
      plan: []
    - at: 600s
      plan: []
      because: [fewer than 2 of 2 sentinels answer, promote=POD]

a sentinel stands in for the Redis that keeps crashing beside it:
  show: [configure-redis]
  rounds:
    - when: a replica is left, so the master can still be stopped
      redis: { a: master 1000, b: replica a 1000, c: refused for=60s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 1s
      when: the master is cut off from both
      redis: { b: timeout known }
      sentinels: { b: timeout, c: a 7 unanswered=2s }
      plan: []
    - at: 2s
      when: c only restarts
      redis: { c: refused for=2s }
      sentinels: { c: a 7 }
      plan: []
    - at: 15s
      redis: { c: refused for=15s }
      plan: [configure a min-replicas-to-write=0]

a StatefulSet keeps a pod whose start is refused:
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: refused }
      pods: { c: stateful ended-with=permission_denied }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [StartRefused]
      because: [delete pod c]

too few sentinels are left to declare the master down, and the only replica is stale:
  rounds:
    - redis: { a: timeout, b: replica a 900 down=600s }
      sentinels: { a: timeout, b: a 7 s_down }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 15s
      plan: []
      because: ["delete pod a --force. Only after that, and if the group has no master 20 s later", promote=b]
    - at: 20s
      when: the user has deleted the master's pod
      redis: { a: null }
      sentinels: { a: null, b: 10.0.0.1 7 s_down }
      plan: ["promote b for recovery after none: votes 1 epoch 8 others none told b"]
