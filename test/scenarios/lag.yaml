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

a slow command on the master or its replicas stops no write:
  about: Redis counts its own stall as silence of the replicas, so the limit must be high before the stall begins
  show: [configure-redis]
  rounds:
    - &guarded
      redis: { a: master 1000 standing=good, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [configure a min-replicas-max-lag=30]
      says: []
    - { at: 1s, when: the master stalls, redis: { a: timeout was-master }, plan: [] }
    - at: 9s
      when: it answers the handlers before it has read anything else
      redis: { a: master 1000 standing=good lag=30, b: timeout known linked=a lag=8, c: timeout known linked=a lag=8 }
      sentinels: { a: a 7 unanswered=8s, b: a 7 unanswered=8s, c: a 7 unanswered=8s }
      plan: []
    - &blocked
      at: 12s
      when: the replicas repeat the command
      redis: { a: master 1000 standing=good lag=30, b: timeout known linked=a lag=3, c: timeout known linked=a lag=3 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      plan: []
      says: [ReplicasBusy]

the usual limit returns when the replicas are silent and a failover is possible:
  about: a firewall can cut replication and Sentinel, and still pass the guard's heartbeats
  show: [configure-redis]
  rounds:
    - *guarded
    - { at: 2s, redis: { a: master 1000 standing=good lag=30 }, sentinels: { c: timeout }, plan: [] }
    - *blocked
    - { at: 13s, sentinels: { c: a 7 unanswered=1s }, plan: &usual [configure a min-replicas-max-lag=3] }
    - { at: 14s, sentinels: { c: timeout }, plan: *usual }

the limit is not raised without a guard, or against the user's choice:
  show: [configure-redis]
  rounds:
    - *guarded
    - *blocked
    - { at: 13s, when: no guard, redis: { a: master 1000 lag=30 }, plan: *usual }
    - { at: 14s, redis: { a: master 1000 standing=good own-min=1 }, plan: [] }
    - at: 15s
      when: "`durability: replicated`"
      redis: { a: master 1000 standing=good }
      settings: { minReplicasToWrite: 1, minReplicasIsMinimum: true }
      plan: []

an annotation fixes the limit, even at its default:
  show: [configure-redis]
  rounds:
    - <<: *guarded
      settings: { minReplicasMaxLagS: 3, hasOwnMaxLag: true }
      plan: []

the limit is not raised on the last report of a guard that its peers have lost:
  show: [configure-redis]
  rounds:
    - *guarded
    - at: 1s
      when: a new replica's guard is not armed yet
      redis: { a: master 1000 standing=good lag=30, b: replica a 1000 standing=good guard=starting }
      plan: []
    - { at: 2s, redis: { b: replica a 1000 standing=good guard=unconnected }, plan: *usual }
