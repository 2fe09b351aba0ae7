a user chooses a master in a halted group:
  about: this works in every state without a master
  rounds:
    - settings: { recovery: manual }
      redis: { a: replica none 5000, b: replica none 4000 }
      pods: { a: volume=data-a, b: volume=data-b }
      sentinels: { a: idle, b: idle, c: idle }
      service: { selects: a, record: a epoch 7, halted: "HaltedManualRecovery: …", promote: b }
      plan: ["promote b for person after a: votes 0 epoch 8 others a told a b c", mark service not halted]

a request is refused while there is a master:
  about: while the master works, the annotation for a hand-over moves its role
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7, promote: b }
      plan: [mark service not halted clear promote]
      says: [RequestRefused]
      because: ["redis-ha.io/handover=b"]

a request for a pod that does not exist is refused:
  about: the name has a typing error
  rounds:
    - redis: { a: timeout, b: replica a 1000 down=5s }
      sentinels: { a: timeout, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7, promote: x }
      plan: [mark service not halted clear promote]
      says: [RequestRefused]
      because: [the group has no redis pod x]

a request for a pod that is loading waits:
  about: the request stays until the data is loaded
  rounds:
    - redis: { a: timeout, b: replica none 1000 loading }
      sentinels: { a: timeout, b: idle, c: idle }
      service: { selects: a, record: a epoch 7, promote: b }
      plan: []

a request for a pod that does not answer waits:
  about: its process has just started, or the machine is busy; it may still answer
  rounds:
    - redis: { a: timeout, b: replica a 1000 down=5s }
      sentinels: { a: timeout, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7, promote: a }
      plan: []
      says: [WaitingForPods]

a completed request is removed without a notice:
  about: the watch still shows the Service as it was before the promotion
  rounds:
    - redis: { a: replica b 1000, b: master 1000, c: replica b 1000 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8, promote: b }
      plan: [mark service not halted clear promote]
      says: []

a request does not replace a master that has missed one answer:
  about: the promotion has no pause and no votes, so it would lose writes
  rounds:
    - redis: { a: unknown was-master, b: replica a 900, c: replica a 900 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7, promote: b }
      plan: []
    - at: 1s
      when: the master answers each read too late, so each timeout is short
      redis: { a: timeout was-master missed=1s }
      plan: ["promote b for person after a: votes 0 epoch 8 others c told a b c", mark service not halted]
