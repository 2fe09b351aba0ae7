the master's pod is deleted:
  about: a drain, a roll-out, a scale-down and an eviction all look like this
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      pods: { a: terminating }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["handover a to b c: votes 2 epoch 8 others c told a b c"]
      because: [pod a is being deleted]
      state: handover

job workers leave one round before each try of a hand-over:
  about: they return after a second, so the hand-over does not wait for kube-proxy again
  rounds:
    - redis: { a: master 1000 patterns, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7, handover: b }
      plan: [dismiss-workers a]
    - at: 400ms
      proxiesFreeInMs: 900
      plan: ["handover a to b: votes 2 epoch 8 others c told a b c"]
    - at: 2s
      proxiesFreeInMs: 0
      plan: [dismiss-workers a]
    - { at: 3500ms, when: the round is so late that they are back, plan: [dismiss-workers a] }
    - { at: 5s, when: it is late again, plan: ["handover a to b: votes 2 epoch 8 others c told a b c"] }

after the deletion the hand-over waits a second for kube-proxy:
  about: the deletion changes the endpoints, and kube-proxy syncs at most once a second; writes are not paused during the wait
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      pods: { a: terminating grace=30s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      state: handover
    - at: 50ms
      when: the endpoint says terminating
      proxiesFreeInMs: 1100
      plan: []
      state: handover
    - at: 600ms
      proxiesFreeInMs: 550
      plan: []
    - at: 1160ms
      proxiesFreeInMs: 0
      plan: ["handover a to b c: votes 2 epoch 8 others c told a b c"]

a deletion that changes no endpoint:
  about: a change would be visible within half a second
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      pods: { a: terminating grace=30s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      state: handover
    - at: 500ms
      plan: ["handover a to b c: votes 2 epoch 8 others c told a b c"]

the wait for calm endpoints has a time limit:
  about: in a busy cluster they always change; five seconds are enough
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      pods: { a: terminating grace=30s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      proxiesFreeInMs: 1500
      plan: []
    - at: 5s
      plan: ["handover a to b c: votes 2 epoch 8 others c told a b c"]

a pod with a short grace period does not wait:
  about: its container would be killed first
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      pods: { a: terminating grace=5s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      proxiesFreeInMs: 1500
      plan: ["handover a to b c: votes 2 epoch 8 others c told a b c"]

a second hand-over right after the first:
  about: the first hand-over changed endpoints and role labels, so kube-proxy is busy; without a deletion the short grace period does not matter
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      pods: { a: grace=5s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7, handover: "any" }
      proxiesFreeInMs: 1300
      plan: []
      state: handover
    - at: 1300ms
      proxiesFreeInMs: 0
      plan: ["handover a to b c: votes 2 epoch 8 others c told a b c", mark service not halted clear handover]

the master's pod was deleted by force while its process runs:
  about: the pod object is gone, but the handlers still have a connection
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      pods: { a: orphan terminating }
      sentinels: { b: a 7, c: a 7, d: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["handover a to b c: votes 2 epoch 8 others c told b c d"]
      because: [deleted by force]

a user requests a certain pod:
  about: with the annotation on the master Service
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7, handover: c }
      plan: ["handover a to c: votes 2 epoch 8 others b told a b c"]
    - at: 100ms
      when: the request is done
      redis: { a: replica c 1000, b: replica c 1000, c: master 1000 }
      sentinels: { a: c 8, b: c 8, c: c 8 }
      service: { selects: c, record: c epoch 8 }
      plan: [mark service not halted clear handover]
    - at: 200ms
      service: { handover: null }
      plan: []

a user requests any pod:
  about: one hand-over, not one after another
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7, handover: "any" }
      plan: ["handover a to b c: votes 2 epoch 8 others c told a b c", mark service not halted clear handover]

a user requests a pod that cannot take over:
  about: the request is refused with the reason, and removed
  rounds:
    - redis: { a: master 1000, b: replica a 1000 down=5s, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7, handover: b }
      plan: [mark service not halted clear handover]
      says: [HandoverImpossible]
      because: [b (10.0.0.2) can't take over]

the node is cordoned:
  about: "the master moves to a node that stays, after a delay: an eviction usually follows, which changes the endpoints and keeps kube-proxy busy"
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      pods: { a: node-going, b: node-going }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      state: handover
    - at: 2s
      when: no eviction has followed
      plan: ["handover a to c: votes 2 epoch 8 others b told a b c"]

a drain:
  about: a cordon, then the eviction; the time until the deletion reaches the endpoints starts with the eviction
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      pods: { a: node-going }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      state: handover
    - at: 1900ms
      when: evicted; the endpoints have not changed yet
      pods: { a: node-going terminating grace=30s }
      plan: []
    - at: 1950ms
      proxiesFreeInMs: 1100
      plan: []
    - at: 3060ms
      proxiesFreeInMs: 0
      plan: ["handover a to b c: votes 2 epoch 8 others c told a b c"]

all nodes are cordoned:
  about: there is no reason to move from one to the other
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      pods: { a: node-going, b: node-going, c: node-going }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      state: ok

no replica can take over:
  about: the group reports it and continues to serve
  rounds:
    - redis: { a: master 1000, b: replica a 900 syncing, c: replica a 1000 down=3s }
      pods: { a: terminating }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [HandoverImpossible]
      because: [no replica that may take over is in sync with the master]

a roll-out needs only one hand-over:
  about: the successor is a pod of the newest revision, even if another one has a few bytes more
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990, d: replica a 980 }
      pods: { a: terminating revision=1, b: revision=1, c: revision=2 created=60s, d: revision=2 created=50s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["handover a to c d b: votes 2 epoch 8 others b d told a b c"]

a terminating replica is not chosen:
  about: it would have to hand over again at once
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      pods: { a: terminating, b: terminating }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["handover a to c: votes 2 epoch 8 others b told a b c"]

a hand-over is requested while a sentinel has a failover in progress:
  about: the hand-over waits for the result of the failover
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      pods: { a: terminating }
      sentinels: { a: a 7, b: a 7 electing, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      state: handover

too few sentinels for a majority:
  about: each try would pause writes for nothing
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      pods: { a: terminating }
      sentinels: { a: a 7, b: timeout for=5s, c: timeout for=5s }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [HandoverImpossible, QuorumLost]
      because: ["the votes of 2 sentinels, and only 1 can vote"]

with promotion=sentinel the handlers ask Sentinel for the promotion:
  about: Sentinel may choose any replica, so all of them need every byte, also the one that is being deleted
  rounds:
    - settings: { promotion: sentinel }
      redis: { a: master 1000, b: replica a 1000, c: replica a 990, d: replica a 990 }
      pods: { a: terminating, d: terminating }
      sentinels: { a: a 7 dead-replicas=10.0.0.9, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["handover a to b c d by Sentinel: votes 2 epoch 8 others c d told a b c"]

with promotion=sentinel there is no hand-over while a replica is out of sync:
  about: Sentinel may choose that replica, because its information can be ten seconds old
  rounds:
    - settings: { promotion: sentinel }
      redis: { a: master 1000, b: replica a 1000, c: replica a 10 syncing }
      pods: { a: terminating }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [HandoverImpossible]
      because: [c (10.0.0.3), which Sentinel may choose, is not in sync]
    - at: 1s
      when: Sentinel never chooses this replica
      pods: { c: priority=0 }
      plan: ["handover a to b by Sentinel: votes 2 epoch 8 others c told a b c"]

with promotion=sentinel no certain pod can be requested:
  about: Sentinel has no command for it
  rounds:
    - settings: { promotion: sentinel }
      redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7, handover: c }
      plan: [mark service not halted clear handover]
      says: [HandoverImpossible]
      because: [Sentinel chooses the pod]

the master's disk is full:
  about: it refuses every write (MISCONF), and Sentinel would report it as down after down-after; its replicas have all writes that it accepted
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 1s
      when: a snapshot fails
      redis: { a: master 1000 cannot-save }
      plan: ["handover a to b c: votes 2 epoch 8 others c told a b c"]
      because: [a can't save to its disk and refuses writes]
      state: handover

the disks of two pods are full:
  about: the successor must be able to take writes
  rounds:
    - redis: { a: master 1000 cannot-save, b: replica a 1000 cannot-save, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["handover a to c: votes 2 epoch 8 others b told a b c"]

all disks are full:
  about: no pod could take writes, so another master would not help
  rounds:
    - redis: { a: master 1000 cannot-save, b: replica a 1000 cannot-save, c: replica a 1000 cannot-save }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []

a replica with a full disk is the last choice:
  about: a drain must go on; a replica that can take writes is chosen first
  rounds:
    - redis: { a: master 1000, b: replica a 1000 cannot-save, c: replica a 1000 }
      pods: { a: terminating }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["handover a to c b: votes 2 epoch 8 others b told a b c"]

the master's pod is deleted while all sentinels are in TILT:
  about: they vote in TILT, and the pod ends before TILT does
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      pods: { a: terminating }
      sentinels: { a: a 7 tilt, b: a 7 tilt, c: a 7 tilt }
      service: { selects: a, record: a epoch 7 }
      plan: ["handover a to b c: votes 2 epoch 8 others c told a b c"]

a roll-out reaches the master, and the new pod still waits for the slot of a deleted one:
  about: there are three voters, not four, so the two that are left are a majority
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000, d: replica a 1000 }
      pods: { a: terminating slot=0 revision=1, b: slot=1 revision=2, c: slot=2 revision=2, d: slotless revision=2 created=60m }
      sentinels: { a: refused, b: "a 7 knows=a,c", c: "a 7 knows=a,b", d: refused }
      service: { selects: a, record: a epoch 7 }
      plan: ["handover a to b c d: votes 2 epoch 8 others c d told b c"]

an empty replica of a master with data does not take over:
  about: its link is up and its offset is the master's, but its data was deleted, for example by a user
  rounds:
    - redis: { a: master 1000, b: replica a 1000 keys=0, c: replica a 990 }
      pods: { a: terminating }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["handover a to c: votes 2 epoch 8 others b told a b c"]
    - at: 1s
      when: it is the only replica
      redis: { c: timeout }
      plan: []
      says: [HandoverImpossible]
    - at: 2s
      when: the replica is only behind, and has not received its first keys yet
      redis: { b: replica a 900 keys=0 }
      plan: ["handover a to b: votes 2 epoch 8 others none told a b c"]
    - at: 3s
      when: the master is empty as well
      redis: { a: master 1000 keys=0, b: replica a 1000 keys=0 }
      plan: ["handover a to b: votes 2 epoch 8 others none told a b c"]

a request stays while a new leader is still connecting:
  about: before this rule it was removed, because no replica had answered yet (found by simulation, seed 900148)
  rounds:
    - redis: { a: master 1000, b: unknown, c: unknown }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7, handover: "any" }
      plan: []
      says: []
    - at: 10ms
      redis: { b: replica a 1000, c: replica a 1000 }
      plan: ["handover a to b c: votes 2 epoch 8 others c told a b c", mark service not halted clear handover]

a request stays while the named pod has missed one answer:
  about: a single slow answer removed the request
  rounds:
    - redis: { a: master 1000, b: timeout followed=a, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7, handover: b }
      plan: []
    - at: 1s
      redis: { b: timeout followed=a for=1s }
      plan: [mark service not halted clear handover]
      says: [HandoverImpossible]
