the sentinels forget the address of a deleted pod at once, one after the other:
  rounds:
    - redis: &two { a: master 1000, b: replica a 1000, d: replica a 1000 }
      sentinels: &all { a: a 7 dead-replicas=10.0.0.3, b: a 7 dead-replicas=10.0.0.3, d: a 7 dead-replicas=10.0.0.3 }
      service: &service { selects: a, record: a epoch 7 }
      plan: ["forget at a: 10.0.0.3"]
      says: [SentinelGhostForgotten]
    - at: 100ms
      when: the first one could not lead a failover yet
      sentinels: { a: a 7 no-replicas }
      plan: []
    - { at: 1s, sentinels: { a: a 7 }, plan: ["forget at b: 10.0.0.3"] }
    - { at: 2s, sentinels: { b: a 7 }, plan: ["forget at d: 10.0.0.3"] }
    - { at: 20s, sentinels: { d: a 7 }, plan: [] }

sentinels that find their replicas slowly leave one that can fail over:
  about: Redis 6.2 sends INFO every 10 s
  rounds:
    - { redis: *two, sentinels: *all, service: *service, plan: ["forget at a: 10.0.0.3"] }
    - { at: 3s, sentinels: { a: a 7 no-replicas }, plan: ["forget at b: 10.0.0.3"] }
    - { at: 7s, sentinels: { b: a 7 no-replicas }, plan: [] }
    - { at: 8s, sentinels: { a: a 7 }, plan: ["forget at d: 10.0.0.3"] }

of five sentinels two forget at the same time:
  rounds:
    - redis: { a: master 1000, b: replica a 1000, d: replica a 1000, e: replica a 1000, f: replica a 1000 }
      sentinels: { a: &old a 7 dead-replicas=10.0.0.3, b: *old, d: *old, e: *old, f: *old }
      service: *service
      plan: ["forget at a: 10.0.0.3", "forget at b: 10.0.0.3"]

a silent sentinel does not hold up the others, and forgets when it returns:
  rounds:
    - redis: *two
      sentinels: { a: *old, b: timeout, d: *old }
      service: *service
      plan: ["forget at a: 10.0.0.3"]
    - { at: 1s, sentinels: { a: a 7 }, plan: ["forget at d: 10.0.0.3"] }
    - { at: 30s, sentinels: { b: a 7 tilt dead-replicas=10.0.0.3, d: a 7 }, plan: ["forget at b: 10.0.0.3"] }

without the hello, a sentinel with a low quorum is not reset while another one is silent:
  about: it would forget that voter, and could elect a master alone
  rounds:
    - redis: *two
      settings: { promotion: sentinel, quorum: 1 }
      sentinels: { a: *old, b: timeout, d: *old }
      service: *service
      plan: []
    - { at: 1s, sentinels: { b: *old }, plan: ["forget at a: 10.0.0.3"] }

the address of a pod that is only cut off or restarts is not forgotten:
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: timeout for=60s }
      sentinels: { a: a 7, b: a 7, c: timeout for=60s }
      service: *service
      plan: []
    - { at: 1s, when: it is being deleted, pods: { c: terminating }, plan: [] }
    - { at: 2s, when: it only restarts, pods: { c: restarts=1 }, redis: { c: refused }, sentinels: { c: a 7 }, plan: [] }

the address of a pod that was written off is forgotten:
  about: its node frees the address as soon as it returns
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: timeout known for=300s }
      pods: { c: node-unreachable }
      sentinels: { a: a 7, b: a 7, c: timeout for=300s }
      service: *service
      plan: []
    - at: 1s
      pods: { c: node-unreachable terminating slotless written-off }
      plan: ["forget at a: 10.0.0.3"]

another Redis answers at the address of a pod that was deleted by force:
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      pods: { c: orphan }
      sentinels: { a: a 7, b: a 7 }
      service: *service
      plan: []
    - { at: 1s, redis: { c: master 5 no-report }, sentinels: { a: a 7 stranger=10.0.0.3 }, plan: ["forget at a: 10.0.0.3"] }

no address is forgotten during an election, or by a sentinel that misses its master:
  rounds:
    - redis: *two
      sentinels: { a: *old, b: a 7 electing, d: *old }
      service: *service
      plan: []
    - { at: 1s, sentinels: { a: a 7 s_down dead-replicas=10.0.0.3, b: a 7 }, plan: ["forget at d: 10.0.0.3"] }

a sentinel that was silent has made a stranger a replica:
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: timeout, c: a 7 }
      hasPassword: true
      service: *service
      plan: []
    - { at: 5s, redis: { c: null }, sentinels: { c: null, a: a 7 }, plan: [] }
    - at: 60s
      sentinels: { b: a 7 stranger=10.0.0.3 converted }
      plan: ["forget at b: 10.0.0.3"]
      says: [SentinelGhostForgotten, ForeignServerConverted]
      because:
        [
          a sentinel of this group has made a server at 10.0.0.3 a replica,
          "exec a -- redis-cli -h 10.0.0.3 -p 6379 replicaof no one",
        ]

a stranger that is still a master is not reported, and one at an unknown address is not blamed on a sentinel:
  rounds:
    - redis: *two
      sentinels: { a: a 7 stranger=10.0.0.3, b: a 7, d: a 7 }
      hasPassword: true
      service: *service
      plan: ["forget at a: 10.0.0.3"]
      says: [SentinelGhostForgotten]
    - at: 1s
      sentinels: { a: a 7 stranger=10.0.0.3 converted }
      plan: []
      says: [ForeignReplica]
      because: [If nobody has made it a replica]
