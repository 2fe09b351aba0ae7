labels and gates follow the facts:
  about: the -replicas Service, roll-outs and users rely on them
  show: [mark-pod]
  rounds:
    - redis: { a: master 9000000, b: replica a 9000000, c: replica a 1000 down=5s }
      pods: { a: label=replica gate, b: label=master gate, c: gate in-sync }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [mark a master in sync, mark b replica in sync, mark c not in sync]

a pod that copies is not in sync; a silent one keeps its mark:
  about: a short network fault must not make a whole Deployment unready
  show: [mark-pod]
  rounds:
    - redis: { a: master 1000, b: replica a 1000 syncing, c: timeout }
      pods: { a: gate in-sync, b: gate in-sync, c: gate in-sync }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [mark b not in sync]

a replica is in sync only when the master counts it too:
  about: a roll-out would otherwise remove the replicas that min-replicas-to-write needs
  show: [mark-pod]
  rounds:
    - redis: { a: master 1000, b: replica a 1000 not-online, c: replica a 1000 unlisted }
      pods: { a: gate in-sync, b: gate, c: gate }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [mark b not in sync, mark c not in sync]
    - at: 1s
      when: both were in sync before, and c may have connected just after the master was read
      pods: { a: gate in-sync, b: gate in-sync, c: gate in-sync }
      plan: [mark b not in sync]

without a confirmed master the marks stay:
  about: it is unknown which replica is in sync
  show: [mark-pod]
  rounds:
    - redis: { a: timeout, b: replica a 1000 down=1s, c: replica a 1000 down=1s }
      pods: { a: gate in-sync, b: gate in-sync, c: gate in-sync }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []

a new replica becomes Ready after a hand-over that waits for kube-proxy:
  about: its readiness changes the -replicas Service, and kube-proxy then applied the new master a second late
  show: [mark-pod]
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 syncing, d: replica a 1000 }
      pods: { a: terminating grace=30s gate in-sync, b: gate in-sync, c: gate in-sync, d: gate }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      proxiesFreeInMs: 800
      plan: [mark c not in sync]
    - at: 1s
      when: b has taken over
      redis: { a: replica b 1000, b: master 1000, c: replica b 1000, d: replica b 1000 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 }
      plan: [mark d in sync]

after a failover the labels wait for the endpoints of the master Service:
  about: kube-proxy applies one change a second, and that must be the one that clients wait for
  show: [mark-pod]
  rounds:
    - redis: { a: refused, b: master 1000, c: replica b 1000 }
      pods: { a: label=master gate in-sync, b: label=replica gate in-sync, c: label=replica gate in-sync }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8, endpoints: a }
      plan: []
    - at: 30ms
      service: { endpoints: b }
      plan: [mark a replica not in sync, mark b master]

the labels do not wait for endpoints that stay behind:
  about: roll-outs and the replicas' Service need them also while kube-controller-manager is slow
  show: [mark-pod]
  rounds:
    - redis: { a: refused, b: master 1000, c: replica b 1000 }
      pods: { a: label=master gate in-sync, b: label=replica gate in-sync, c: label=replica gate in-sync }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8, endpoints: a }
      plan: []
    - at: 3s
      plan: [mark a replica not in sync, mark b master]
      says: [EndpointsLate]

an evicted master loses its role label:
  about: its pod stays, and a selector of the role would find two masters
  show: [mark-pod]
  rounds:
    - redis: { a: refused, b: master 1000, c: replica b 1000 }
      pods: { a: ended label=master }
      sentinels: { a: refused, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 }
      plan: [mark a]
    - { at: 1s, pods: { a: ended unlabelled }, plan: [] }
