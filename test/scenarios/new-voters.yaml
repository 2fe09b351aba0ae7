a new sentinel does not vote while the master may have taken writes behind a partition:
  about: a and b were cut off from c, and b was drained. With the vote of d, c would be promoted without the writes of a
  rounds:
    - redis: { a: timeout for=8s, c: replica a 900 down=8s, d: replica none 0 keys=0 }
      sentinels: { a: timeout for=8s, c: a 7 s_down, d: idle }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [WaitingForLastMaster]
      because: ["until it reaches a (10.0.0.1)", "delete pod a --force", "redis-ha.io/promote=POD"]
    - at: 5s
      when: a user deletes the pod of a by force
      pods: { a: orphan }
      plan: ["monitor at d: a quorum 2"]

a new sentinel does not vote while a silent replica may have taken over from a master that is gone:
  about: a and b were cut off from c. Then a was drained, and handed over to b
  rounds:
    - redis: { b: timeout for=8s, c: replica a 900 down=8s, d: replica none 0 keys=0 }
      sentinels: { b: timeout for=8s, c: a 7 s_down, d: idle }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [WaitingForLastMaster]
      because: ["until it reaches b (10.0.0.2)"]

a new sentinel votes on a silent master only if min-replicas-to-write has stopped that master:
  rounds:
    - when: redis-ha has restarted, and does not know the replicas of the master
      redis: { a: timeout for=8s, c: replica a 1000, d: replica none 0 keys=0 }
      sentinels: { a: timeout for=8s, c: a 7, d: idle }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 1s
      when: the master had a second replica that is silent too
      redis: { a: timeout was-master for=8s, b: timeout linked=a for=8s }
      plan: []
    - at: 2s
      when: its only replica is on this side
      redis: { b: null }
      plan: ["monitor at d: a quorum 2"]

a new sentinel does not watch a master that it could outvote until its pod has reached that master:
  about: redis-ha reaches both sides. Neither c nor d reaches a
  rounds:
    - redis: { a: master 1000, c: replica a 900 down=8s, d: replica a 0 keys=0 down=1s }
      sentinels: { a: a 7, c: a 7 unanswered=8s, d: idle }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [WaitingForPods]
      because: ["The sentinel of d (10.0.0.4) gets no vote"]
    - at: 1s
      redis: { d: replica a 1000 }
      plan: ["monitor at d: a quorum 2"]

a pod counts for min-replicas-to-write as soon as its sentinel answers:
  about: b and c can elect a master before the Redis of c has started
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 min=0, b: replica a 1000 min=0, c: refused }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["configure a min-replicas-to-write=1", "configure b min-replicas-to-write=1"]
