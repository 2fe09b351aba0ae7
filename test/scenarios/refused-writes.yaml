a planned change waits for the answer to its rehearsal, however slow:
  about: a pass from before the cordon says nothing about a policy engine that has just ended
  rounds:
    - at: 10s
      redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      pods: { a: node-going }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      rehearsal: asked=9s
      plan: []
      says: []
      state: handover
    - { at: 25s, plan: [], says: [] }
    - { at: 26s, rehearsal: asked=10s answered=26s, plan: ["handover a to b c: votes 2 epoch 8 others c told a b c"] }

the master of a cordoned node keeps its role while its Service cannot move:
  about: a plain Redis would go on serving too
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      pods: { a: node-going }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      rehearsal: asked=0s refused
      plan: []
      says: [HandoverImpossible]
      because: [the master keeps its role]
    - { at: 600s, plan: [] }
    - { at: 601s, when: only dry runs pass, rehearsal: asked=601s, routeFailsSince: 500s, plan: [] }
    - { at: 602s, routeFailsSince: null, plan: ["handover a to b c: votes 2 epoch 8 others c told a b c"] }

a request is answered with the refusal:
  about: the user waits for it
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7, handover: any }
      rehearsal: asked=0s refused
      plan: [mark service not halted clear handover]
      because: [the label team is required]

a passing answer delays a request, and does not cancel it:
  about: an overloaded or starting API server has refused nothing
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7, handover: b }
      rehearsal: asked=0s failed-once
      plan: []
    - { at: 30s, rehearsal: asked=30s throttled, plan: [] }
    - { at: 32s, rehearsal: asked=32s, plan: ["handover a to b: votes 2 epoch 8 others c told a b c"] }

a deleted master serves on, and passes on its data before its grace period ends:
  about: the clients cannot follow, but the data would otherwise end with the pod
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      pods: { a: terminating grace=120s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      rehearsal: asked=0s refused
      plan: []
    - { at: 89s, plan: [] }
    - { at: 90s, plan: ["handover a to b c: votes 2 epoch 8 others c told a b c"] }

a master with a short grace period does not wait for a rehearsal:
  about: it has no time to lose
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      pods: { a: terminating grace=5s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      rehearsal: asked=0s refused
      plan: ["handover a to b c: votes 2 epoch 8 others c told a b c"]

if the Service cannot move, the role does, once:
  about: a has crashed, and is a replica again
  rounds:
    - redis: { a: replica b 1000, b: master 1000, c: replica b 1000 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: a, record: a epoch 7 }
      rehearsal: asked=0s refused
      routeFailsSince: 0s
      plan: ["route b epoch 8 MasterRouted, cut a"]
    - { at: 9s, plan: ["route b epoch 8 MasterRouted, cut a"] }
    - at: 10s
      plan: ["route b epoch 8 MasterRouted, cut a", "handover b to a: votes 2 epoch 9 others c told a b c"]
      because: [cannot be moved from a to b]
    - { at: 20s, when: that switchover has failed, plan: ["route b epoch 8 MasterRouted, cut a"] }

the role returns again after the next crash:
  about: b has not restarted, and wins the second failover too
  rounds:
    - redis: { a: replica b 1000, b: master 1000, c: replica b 1000 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: a, record: a epoch 7 }
      routeFailsSince: 0s
      plan: ["route b epoch 8 MasterRouted, cut a"]
    - { at: 10s, plan: ["route b epoch 8 MasterRouted, cut a", "handover b to a: votes 2 epoch 9 others c told a b c"] }
    - at: 11s
      redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 9, b: a 9, c: a 9 }
      service: { selects: a, record: a epoch 9 }
      plan: []
    - at: 30s
      redis: { a: replica b 1000, b: master 1000, c: replica b 1000 }
      sentinels: { a: b 10, b: b 10, c: b 10 }
      plan: ["route b epoch 10 MasterRouted, cut a"]
    - { at: 40s, plan: ["route b epoch 10 MasterRouted, cut a", "handover b to a: votes 2 epoch 11 others c told a b c"] }

the role does not return to a pod without the data:
  about: the restarted server is still in its full sync
  rounds:
    - redis: { a: replica b 0 syncing keys=0, b: master 1000, c: replica b 1000 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: a, record: a epoch 7 }
      routeFailsSince: 0s
      plan: ["route b epoch 8 MasterRouted, cut a"]
    - { at: 10s, plan: ["route b epoch 8 MasterRouted, cut a", reconnect a to b] }

the role does not return while only the record cannot be written:
  about: the Service leads to the master
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 9, b: a 9, c: a 9 }
      service: { selects: a, record: a epoch 9 }
      routeFailsSince: 0s
      plan: []
    - { at: 30s, plan: [] }
