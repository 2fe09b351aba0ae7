a failover does not promote a canary with a newer version:
  about: the older pods could not copy its data, so the roll-out could not be undone
  rounds:
    - redis: { a: master 1000 version=7.0, b: replica a 1000 version=8.0, c: replica a 1000 version=7.0 }
      pods: { a: revision=1, b: revision=2 created=60s, c: revision=1 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 2ms
      redis: { a: refused, b: replica a 1000 down=0s version=8.0, c: replica a 1000 down=0s version=7.0 }
      plan: ["promote c b for failover after a: votes 2 epoch 8 others b told a b c"]

a canary with more data is promoted:
  about: data comes before the way back
  rounds:
    - redis: { a: master 1000 version=7.0, b: replica a 1000 version=8.0, c: replica a 990 version=7.0 }
      pods: { a: revision=1, b: revision=2 created=60s, c: revision=1 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 2ms
      redis: { a: refused, b: replica a 1000 down=0s version=8.0, c: replica a 990 down=0s version=7.0 }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told a b c"]

a hand-over prefers the version that the others can follow:
  about: the master's pod is deleted beside a canary
  rounds:
    - redis: { a: master 1000 version=7.0, b: replica a 1000 version=8.0, c: replica a 990 version=7.0 }
      pods: { a: terminating revision=1, b: revision=2 created=60s, c: revision=1 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["handover a to c b: votes 2 epoch 8 others b told a b c"]

the roll-out is undone after the canary has become the master:
  about: only an older replica that is still in sync leads back
  rounds:
    - redis:
        a: master 1000 copies=2 version=8.0
        b: replica a 1000 version=7.0
        c: replica a 0 down=always version=7.0 linked=a
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 11s
      redis: { a: master 1000 copies=12 version=8.0 }
      plan: []
      says: [CopyFailed]
      because: [redis-ha.io/handover=b]
