a pod that is being deleted on a lost node is written off:
  about: its replacement takes its vote, so the group survives the next loss
  rounds:
    - redis: { a: timeout known for=300s, b: master 1000, c: replica b 1000 }
      pods: { a: node-unreachable }
      sentinels: { a: timeout for=300s, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 }
      plan: []
    - at: 1s
      when: Kubernetes deletes a
      redis: { n: "-" }
      pods: { a: node-unreachable terminating, n: slotless created=60m no-ip }
      sentinels: { b: "b 8 knows=a,c", c: "b 8 knows=a,b", n: "-" }
      plan: [slot lost for a]
    - at: 2s
      pods: { a: node-unreachable terminating slotless written-off }
      plan: [slot 0 for n, "forget at b: 10.0.0.1"]
      says: [PodWrittenOff, SentinelGhostForgotten]
    - at: 20s
      when: the second node is lost
      redis: { b: timeout was-master for=6s, n: replica b 1000 }
      pods: { n: slot=0 }
      sentinels: { b: timeout for=6s, c: "b 8 s_down knows=b,n", n: "b 8 s_down knows=b,c" }
      plan: ["promote c n for failover after b: votes 2 epoch 9 others n told c n"]

a minority writes off no pod:
  about: the others may have elected a master behind a partition
  rounds:
    - redis: { a: master 1000, b: timeout known for=300s, c: timeout known for=300s }
      pods: { b: node-unreachable terminating, c: node-unreachable terminating }
      sentinels: { a: a 7, b: timeout for=300s, c: timeout for=300s }
      service: { selects: a, record: a epoch 7 }
      plan: []

a pod that answers is not written off:
  about: only its kubelet has failed, or its Node was deleted by mistake
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      pods: { b: node-unreachable terminating, c: node-gone }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: []

a master that was written off returns:
  about: it is demoted, and its replacement keeps the slot
  rounds:
    - redis: { a: master 900, b: master 1000, c: replica b 1000, n: replica b 1000 }
      pods: { a: terminating slotless written-off, n: slot=0 }
      sentinels: { a: a 7, b: b 8, c: b 8, n: b 8 }
      service: { selects: b, record: b epoch 8 }
      plan: [fence a below b, unmonitor a]

a StatefulSet does not replace the pod of a lost node:
  about: the group says which command does
  rounds:
    - redis: { a: timeout known for=300s, b: master 1000, c: replica b 1000 }
      pods: { a: node-unreachable terminating slotless written-off stateful volume=data-a }
      sentinels: { a: timeout for=300s, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 }
      plan: ["forget at b: 10.0.0.1"]
      says: [PodWrittenOff, PodNotReplaced, SentinelGhostForgotten]
      state: degraded

a node that is declared gone ends the wait for its pods:
  about: they can have no newer writes, so the new sentinels may vote
  rounds:
    - redis: { a: timeout for=300s, b: timeout for=300s, c: replica a 1000 down=1s, m: replica none 0, n: replica none 0 }
      pods: { a: node-unreachable terminating, b: node-unreachable terminating }
      sentinels: { a: timeout for=300s, b: timeout for=300s, c: "a 7 s_down knows=a,b", m: idle, n: idle }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [WaitingForLastMaster]
    - at: 1s
      pods: { a: node-gone terminating, b: node-gone terminating }
      plan: ["monitor at m: a quorum 2", "monitor at n: a quorum 2"]

the epoch rises before two sentinels are written off:
  about: they may have elected a master behind a partition, which must lose when they return
  rounds:
    - redis: { a: master 1000, b: timeout for=300s, c: timeout for=300s, m: replica a 1000, n: replica a 1000 }
      pods: { b: node-unreachable terminating, c: node-unreachable terminating }
      sentinels: { a: a 7, b: timeout for=300s, c: timeout for=300s, m: a 7, n: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["hello to a: a epoch 1007", "hello to m: a epoch 1007", "hello to n: a epoch 1007"]
    - at: 1s
      sentinels: { a: a 1007, m: a 1007, n: a 1007 }
      service: { record: a epoch 1007 }
      plan: [slot lost for b, slot lost for c]
