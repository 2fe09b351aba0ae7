in a group of three the master needs one replica to take writes:
  about: so a master that is cut off stops taking writes
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 min=0, b: replica a 1000 min=0, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [configure a min-replicas-to-write=1, configure b min-replicas-to-write=1]

in a group of two it needs none:
  about: the loss of the only replica would stop all writes
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 min=1, b: replica a 1000 min=1 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 60s
      when: the third pod was not replaced
      plan: [configure a min-replicas-to-write=0, configure b min-replicas-to-write=0]

a replica that still follows the former master counts:
  about: with 0, a master that is cut off right after a hand-over would go on taking writes
  show: [configure-redis]
  rounds:
    - redis:
        a: replica b 1000 min=1 replid=history-2 replid2=history-1
        b: master 1000 min=1 replid=history-2 replid2=history-1
        c: replica a 990 min=1 down=0s
      pods: { a: terminating }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 replid=history-2 }
      plan: [attach c to b]
    - when: it needs a full sync
      redis: { c: replica b 990 min=1 down=0s syncing }
      plan: [configure a min-replicas-to-write=0, configure b min-replicas-to-write=0, configure c min-replicas-to-write=0]

a single node needs none:
  about: it has no replicas
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 min=1 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [configure a min-replicas-to-write=0]

the annotation has priority, whatever the size:
  about: the user has chosen the value
  show: [configure-redis]
  rounds:
    - settings: { minReplicasToWrite: 2, minReplicasMaxLagS: 7 }
      redis: { a: master 1000 min=1, b: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan:
        - configure a min-replicas-to-write=2 min-replicas-max-lag=7
        - configure b min-replicas-max-lag=7

durability replicated needs one replica in every size, and the shortest lag:
  about: the promise must also be true with one replica (docs/promise.md)
  show: [configure-redis]
  rounds:
    - settings: { minReplicasToWrite: 1, minReplicasMaxLagS: 1 }
      redis: { a: master 1000 min=0, b: replica a 1000 min=0 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan:
        - configure a min-replicas-to-write=1 min-replicas-max-lag=1
        - configure b min-replicas-to-write=1 min-replicas-max-lag=1

a cut-off master that is being deleted keeps its min-replicas-to-write:
  about: the handlers on its side see two silent replicas; in exactly this case min-replicas-to-write must stop the writes (found by simulation, seed 5050)
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 min=1, b: timeout known, c: timeout known }
      sentinels: { a: a 7, b: timeout, c: timeout }
      pods: { a: terminating }
      service: { selects: a, record: a epoch 7 }
      plan: []

so does a master with a silent replica that is being deleted:
  about: the API server may be on the small side of a partition too, so the deleted replica may still run on the other side
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 min=1, b: timeout known, c: timeout known }
      sentinels: { a: a 7, b: timeout, c: timeout }
      pods: { b: terminating }
      service: { selects: a, record: a epoch 7 }
      plan: []

a new handler on the side of a cut-off master does not lower its min-replicas-to-write:
  about: it never had an answer from the replicas, but their readiness gates say that they were in sync (found by simulation)
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 min=1, b: timeout, c: timeout }
      sentinels: { a: a 7, b: timeout, c: timeout }
      pods: { b: gate in-sync, c: gate in-sync }
      service: { selects: a, record: a epoch 7 }
      plan: []

replicas that answer and are being deleted do not count:
  about: a group that is scaled down must still take writes when they have ended
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 min=1, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      pods: { b: terminating, c: terminating }
      service: { selects: a, record: a epoch 7 }
      plan: [configure a min-replicas-to-write=0]
    - redis: { a: master 1000 min=0, b: refused known, c: refused known }
      plan: ["forget at a: 10.0.0.2 10.0.0.3"]

in a group of five the master needs two replicas:
  about: a master that is cut off with one replica is a minority, and the other three can elect another master (docs/design/failover.md)
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 min=1, b: replica a 1000 min=1, c: replica a 1000, d: replica a 1000, e: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7, d: a 7, e: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [configure a min-replicas-to-write=2, configure b min-replicas-to-write=2]

in a group of four the master needs one replica:
  about: two nodes of four have no majority of the sentinels, so the other side cannot promote a second master
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 min=0, b: replica a 1000, c: replica a 1000, d: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7, d: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [configure a min-replicas-to-write=1]

new replicas that still copy do not stop writes:
  about: the master requires more replicas only when that many are in sync
  show: [configure-redis]
  rounds:
    - redis:
        a: master 1000 min=1
        b: replica a 1000 min=1
        c: replica a 1000 min=1 syncing
        d: replica a 0 min=0 syncing
        e: replica a 0 min=0 syncing
      sentinels: { a: a 7, b: a 7, c: a 7, d: a 7, e: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [configure d min-replicas-to-write=1, configure e min-replicas-to-write=1]
    - when: one of them has its copy
      redis: { d: replica a 1000 min=1, e: replica a 0 min=1 syncing }
      plan:
        - configure a min-replicas-to-write=2
        - configure b min-replicas-to-write=2
        - configure c min-replicas-to-write=2
        - configure d min-replicas-to-write=2
        - configure e min-replicas-to-write=2

silent replicas still count:
  about: two of five are left, and the three silent ones may have elected another master
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: timeout known, d: timeout known, e: timeout known }
      sentinels: { a: a 7, b: a 7, c: timeout, d: timeout, e: timeout }
      service: { selects: a, record: a epoch 7 }
      plan: []

deleted pods on the small side of a partition do not lower the number:
  about: they may have been deleted by force while their processes still run, and too few sentinels answer to prove the opposite
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 min=2, b: replica a 1000 min=2, f: "-", g: "-", h: "-" }
      sentinels: { a: a 7, b: a 7, f: timeout, g: timeout, h: timeout }
      service: { selects: a, record: a epoch 7 }
      plan: []

five nodes become three:
  about: the remaining replicas are enough; the number is lowered if the others are not replaced
  show: [configure-redis]
  rounds:
    - redis:
        {
          a: master 1000 min=2,
          b: replica a 1000 min=2,
          c: replica a 1000 min=2,
          d: replica a 1000 min=2,
          e: replica a 1000 min=2,
        }
      sentinels: { a: a 7, b: a 7, c: a 7, d: a 7, e: a 7 }
      pods: { d: terminating, e: terminating }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 60s
      plan:
        - configure a min-replicas-to-write=1
        - configure b min-replicas-to-write=1
        - configure c min-replicas-to-write=1
        - configure d min-replicas-to-write=1
        - configure e min-replicas-to-write=1

durability replicated follows the size as well:
  about: in a group of five, one replica would let a minority take writes
  show: [configure-redis]
  rounds:
    - settings: { minReplicasToWrite: 1, minReplicasIsMinimum: true }
      redis:
        {
          a: master 1000 min=1,
          b: replica a 1000 min=2,
          c: replica a 1000 min=2,
          d: replica a 1000 min=2,
          e: replica a 1000 min=2,
        }
      sentinels: { a: a 7, b: a 7, c: a 7, d: a 7, e: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [configure a min-replicas-to-write=2]

a pod that is drained does not allow a master to take writes alone:
  about: it is replaced soon; before this rule, a master that was cut off in between took writes during the whole partition (found by simulation, seed 900384)
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 min=1, b: replica a 1000 min=1, c: replica a 1000 min=1 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      pods: { c: terminating }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 1s
      redis: { c: null }
      sentinels: { c: null }
      pods: { c: null }
      plan: []

min-replicas-to-write drops only to the number of replicas that remain:
  about: a group of five was scaled to three, and then another pod is drained
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 min=2, b: replica a 1000 min=2, c: replica a 1000 min=2 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 10s
      pods: { c: terminating }
      plan:
        - configure a min-replicas-to-write=1
        - configure b min-replicas-to-write=1
        - configure c min-replicas-to-write=1

a master that the sentinels are replacing keeps its min-replicas-to-write:
  about: redis-ha reaches the master, but the other pods do not; with 0 it would take writes beside the new master (found by simulation, seed 2304979)
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 min=1, b: replica a 900 min=1 syncing, c: replica a 900 min=1 }
      sentinels: { a: a 7, b: a 7 s_down, c: a 7 s_down }
      pods: { c: terminating }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 1s
      when: Sentinel promotes b, which closes the connections of redis-ha
      redis: { b: unknown known }
      sentinels: { b: a 7, c: a 7 electing }
      plan: []

a master that its last replica cannot reach keeps its min-replicas-to-write:
  about: the third pod is being replaced; with 0 the master took writes during the whole partition (found by simulation, seed 3046479)
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 min=1, b: replica a 1000 min=1 down=0s, c: "-" }
      sentinels: { a: a 7, b: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []

pods that are being deleted count while both replicas are silent and the sentinels report nothing yet:
  about: with 0 the master would take writes that no replica gets (a variant of seed 5050 of the simulation)
  show: [configure-redis]
  rounds:
    - when: the master's pod is being deleted
      redis: { a: master 1000 min=1, b: timeout known, c: timeout known }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      pods: { a: terminating }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - when: the pod of a replica is being deleted instead
      pods: { a: null, b: terminating }
      plan: []

a new handler counts replicas that it never reached, although the sentinels answer:
  about: their readiness gates say that they were in sync (a variant of seed 1420 of the simulation)
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 min=1, b: timeout, c: timeout }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      pods: { b: gate in-sync, c: gate in-sync }
      service: { selects: a, record: a epoch 7 }
      plan: []

a replica that does not answer redis-ha for a moment still counts while another pod leaves:
  about: after a hand-over the other process of redis-ha closes all connections to the former master (found on the real cluster)
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 min=1, b: unknown followed=a, c: replica a 1000 min=1 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      pods: { c: terminating }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 1s
      when: only redis-ha cannot reach the replica
      redis: { b: timeout followed=a linked=a }
      plan: []
    - at: 2s
      when: the master has lost the replica too, and would refuse writes
      redis: { b: refused followed=a }
      plan: [configure a min-replicas-to-write=0, configure c min-replicas-to-write=0]

a priority of 0 that a client has set is undone with a Warning:
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 1s
      redis: { b: replica a 1000 withdrawn }
      plan: &restored [configure b replica-priority=100]
      says: [SettingRefused]
      because: [redis-ha.io/priority=0]
    - { at: 2s, redis: { b: replica a 1000 }, plan: [] }
    - { at: 3s, when: each server starts with 0, redis: { b: replica a 1000 withdrawn run=2 }, plan: *restored, says: [] }
    - { at: 4s, redis: { b: replica a 1000 run=2 }, plan: [] }
    - { at: 5s, when: its guard sets it, redis: { b: replica a 1000 withdrawn run=2 standing=cut-off }, plan: [] }
    - { at: 6s, redis: { b: replica a 1000 withdrawn run=2 standing=good }, plan: *restored, says: [] }
    - { at: 7s, when: the user follows the advice, redis: { b: replica a 1000 run=2 }, pods: { b: priority=0 }, plan: [] }
    - { at: 8s, redis: { b: replica a 1000 withdrawn run=2 }, plan: [], says: [] }
