a requested hand-over pauses no writes until a replica has caught up:
  rounds:
    - &behind
      redis: { a: master 50000000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - &requested
      at: 1s
      service: { selects: a, record: a epoch 7, handover: c }
      plan: []
      says: []
    - at: 2s
      when: c lacks 50 MB, but only the writes since the last round
      redis: { a: master 100000000, c: replica a 50000000 }
      plan: ["handover a to c: votes 2 epoch 8 others b told a b c"]

a request is refused if the lag lasts:
  rounds:
    - *behind
    - *requested
    - at: 16s
      plan: [mark service not halted clear handover]
      says: [HandoverImpossible]
      because: [c would not catch up in a pause of writes]

a deleted master prefers the replica that has caught up, but does not give up the other:
  rounds:
    - *behind
    - at: 1s
      pods: { a: terminating, b: revision=2 created=5s }
      redis: { c: replica a 50000000 }
      plan: ["handover a to c b: votes 2 epoch 8 others b told a b c"]

readiness follows the age of what a replica lacks, not its size:
  show: [mark-pod]
  rounds:
    - redis: { a: master 50000000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      pods: { a: gate in-sync label=master, b: gate in-sync label=replica, c: gate out-of-sync label=replica }
    - at: 1s
      when: c is 50 MB behind, and b has stopped
      redis: { a: master 100000000, c: replica a 50000000 }
      plan: [mark c in sync]
    - at: 14s
      pods: { c: gate in-sync label=replica }
      redis: { c: replica a 100000000 }
      plan: []
    - at: 15s
      plan: [mark b not in sync]

the master's limit for silent replicas is a lease that each round renews:
  show: [configure-redis]
  rounds:
    - &blocked
      redis: { a: master 1000 standing=good, b: timeout known linked=a lag=2, c: timeout known linked=a lag=3 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [configure a min-replicas-max-lag=4]
      says: [ReplicasBusy]
    - at: 27s
      redis: { a: master 1000 standing=good lag=4, b: timeout known linked=a lag=29, c: timeout known linked=a lag=30 }
      plan: [configure a min-replicas-max-lag=30]
    - at: 28s
      when: one replica is back
      redis: { b: replica a 1000 }
      plan: [configure a min-replicas-max-lag=3]

there is no lease in any doubt, or against the user's choice:
  show: [configure-redis]
  rounds:
    - *blocked
    - { at: 1s, sentinels: { c: a 7 unanswered=1s }, plan: [] }
    - { at: 2s, sentinels: { c: timeout }, plan: [] }
    - { at: 3s, when: no guard, sentinels: { c: a 7 }, redis: { a: master 1000 }, plan: [] }
    - { at: 4s, redis: { a: master 1000 standing=good own-min=1 }, plan: [] }
    - { at: 5s, redis: { a: master 1000 standing=good lag=2 }, settings: { minReplicasMaxLagS: 2 }, plan: [] }
    - at: 6s
      when: "`durability: replicated`"
      redis: { a: master 1000 standing=good }
      settings: { minReplicasMaxLagS: 3, minReplicasToWrite: 1, minReplicasIsMinimum: true }
      plan: []
