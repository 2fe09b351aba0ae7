a ready replica wins a failover against a newer revision:
  about: the release of b fails the user's probe
  rounds:
    - redis: { a: refused, b: replica a 1000 down=0s, c: replica a 1000 down=0s }
      pods: { b: revision=2 created=5s unready }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote c b for failover after a: votes 2 epoch 8 others b told a b c"]

the only replica with the newest data wins, and then gives the role to a ready pod:
  about: no write is lost, and the bad release serves only for a moment
  rounds:
    - redis: { a: refused, b: replica a 1000 down=0s, c: replica a 990 down=0s }
      pods: { b: revision=2 created=5s unready, c: in-sync }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told a b c"]
    - at: 1s
      redis: { a: replica b 1000, b: master 1000, c: replica b 1000 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 }
      plan: []
    - { at: 15s, plan: [] }
    - { at: 16s, plan: ["handover b to a c: votes 2 epoch 9 others c told a b c"] }

an unready master keeps its role beside pods of its own or a newer revision:
  about: a probe that fails on every master would move the role for ever
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      pods: { a: unready, b: revision=2 created=5s in-sync, c: in-sync }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - { at: 60s, plan: [] }

a switchover leaves out an unready replica while a ready one can take over:
  about: the first replica that catches up gets the role
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      pods: { a: terminating, b: revision=2 created=5s unready }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["handover a to c: votes 2 epoch 8 others b told a b c"]
    - { at: 1s, pods: { c: unready }, plan: ["handover a to b c: votes 2 epoch 8 others c told a b c"] }

a cordon does not move the role to an unready replica:
  about: the master may stay
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      pods: { a: node-going, b: unready, c: unready }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []

an adoption waits for a verdict from after the start of the copy:
  about: the probe was skipped while the server had no master, and the kubelet keeps that success
  rounds:
    - redis: { a: replica f 500 }
      pods: { a: verdict=30s }
      sentinels: { a: idle }
      service: {}
      outside: { f: master 500 no-report }
      plan: []
      because: [must pass its probes]
    - { at: 29s, plan: [] }
    - { at: 30s, pods: { a: verdict=30s unready }, plan: [] }
    - { at: 600s, pods: { a: verdict=30s }, plan: [adopt f by a epoch 0] }
