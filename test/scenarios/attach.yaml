a waiting replica follows the master:
  about: the pod started when no sentinel named a master
  rounds:
    - redis: { a: master 1000, b: replica none 0 keys=0, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [attach b to a]

a replica with a wrong address follows the master:
  about: it started with the address of a deleted pod
  rounds:
    - redis: { a: master 1000, b: replica f 900 down=20s, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [attach b to a]

a replica of another master stays unchanged while too few sentinels answer:
  about: its master may be the newer one
  rounds:
    - redis: { a: master 1000, b: timeout, c: replica b 5000 replid=history-2 }
      sentinels: { a: a 7, b: timeout, c: timeout }
      service: { selects: a, record: a epoch 7 }
      plan: []

no replica is reconfigured while a sentinel has a failover in progress:
  about: the sentinel reconfigures the replicas itself
  rounds:
    - redis: { a: master 1000, b: replica none 0 keys=0, c: replica a 1000 }
      sentinels: { a: a 7 electing, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []

a replica of a replica is connected to the master:
  about: it would lose its link together with the replica in between
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica b 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [attach c to a]

a new leader of the handlers lifts pauses:
  about: the former leader may have died in the middle of a hand-over
  memory: { leadsNew: true }
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [unpause a, unpause b, unpause c]
    - at: 1s
      when: once is enough
      plan: []

a new replica that still copies from a silent master stays unchanged while too few sentinels answer:
  about: with this replica the former master would take writes again, and they would be lost (found by simulation, seed 2315372)
  rounds:
    - redis: { a: master 1000, b: timeout, c: timeout, d: replica b 0 syncing }
      sentinels: { a: a 7, b: timeout for=60s, c: timeout for=60s, d: refused }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 1s
      when: the process of its master has ended
      redis: { b: refused }
      plan: [attach d to a]

a new pod keeps waiting while most sentinels do not reach the master:
  about: with this replica a master that is cut off would take writes again (found by simulation, seed 8325442)
  rounds:
    - redis: { a: master 1000, b: replica a 900 down=2s, c: replica a 900 down=2s, d: replica none 0 keys=0 }
      sentinels: { a: a 7, b: a 7 unanswered=2s, c: a 7 unanswered=2s, d: refused }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 1s
      when: the partition has ended
      sentinels: { b: a 7, c: a 7 }
      plan: [attach d to a]

a new pod waits for at most a minute while most sentinels are silent:
  about: the silent pods may elect another master, or their nodes may be lost for ever
  rounds:
    - redis: { a: master 1000, b: timeout, c: timeout, d: replica none 0 keys=0 }
      sentinels: { a: a 7, b: timeout for=5s, c: timeout for=5s, d: refused }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 55s
      sentinels: { b: timeout for=60s, c: timeout for=60s }
      plan: [attach d to a]

a replica connects again if the master has not listed it for 10 s:
  about: the master's node restarted, and the replicas wait on their old connections (found by simulation, seed 130754072)
  rounds:
    - redis: { a: master 1000, b: replica a 900 syncing, c: replica a 900 down=2s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 9s
      plan: []
    - at: 10s
      plan: [reconnect b to a, reconnect c to a]
    - at: 11s
      when: the new connections get their own 10 s
      plan: []

a long copy is not interrupted:
  about: the master lists b, and c already has all data
  rounds:
    - redis: { a: master 1000, b: replica a 900 syncing linked=a, c: replica a 900 syncing loading }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 60s
      plan: []

no replica connects again while most sentinels do not reach the master:
  about: the master may be cut off, and a sentinel may promote the replica
  rounds:
    - redis: { a: master 1000, b: replica a 900 down=2s, c: replica a 900 down=2s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 10s
      sentinels: { b: a 7 unanswered=10s, c: a 7 unanswered=10s }
      plan: []
    - at: 11s
      when: the partition has ended, and the 10 s begin again
      sentinels: { b: a 7, c: a 7 }
      plan: []
    - at: 80s
      when: most sentinels have been silent for more than a minute
      sentinels: { b: timeout for=65s, c: timeout for=65s }
      plan: []
