an old master returns:
  about: after SIGCONT, a healed partition or a node restart
  rounds:
    - redis: { a: timeout, b: master 5000, c: replica b 5000 }
      sentinels: { a: timeout, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 }
      plan: []
    - at: 30s
      redis: { a: master 1500 }
      sentinels: { a: a 7 }
      plan: [fence a below b]
      says: [StaleMasterFenced]
      state: degraded
    - at: 31s
      when: demoted; only its sentinel still has the old address
      redis: { a: replica b 5000 }
      plan: ["hello to a: b epoch 8"]

a server that Sentinel is just promoting is not fenced:
  about: no sentinel names it yet, but it may be the next master
  rounds:
    - redis: { a: master 1000, b: master 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7 electing, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      state: degraded

a server that was named as the candidate is not fenced:
  about: the leading sentinel's event has arrived, but its state has not been read yet
  rounds:
    - redis: { a: master 1000, b: master 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      hint: b
      plan: []
      state: degraded

another server than the candidate is fenced:
  about: the hint protects only the candidate
  rounds:
    - redis: { a: master 1000, b: master 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      hint: c
      plan: [fence b below a]

one sentinel's answer is never enough to fence a master:
  about: the handler may be on the small side of a partition that heals; the second master may be the newer one
  rounds:
    - redis: { a: master 1000, b: master 5000 replid=history-2 replid2=history-1, c: replica b 5000 replid=history-2 }
      sentinels: { a: a 7, b: timeout, c: timeout }
      service: { selects: a, record: a epoch 7 }
      plan: []
      state: degraded

a handler that does not lead does not fence:
  about: only the holder of the Lease demotes
  rounds:
    - leading: false
      redis: { a: master 1500, b: master 5000, c: replica b 5000 }
      sentinels: { a: a 7, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 }
      plan: []

a hand-over that stopped before a sentinel got the hello is reverted:
  about: the Service never selected the promoted server, and it took no write; the next leader first lifts the pause of the old master
  memory: { leadsNew: true }
  rounds:
    - redis: { a: master 1000, b: master 1000 replid=history-2 replid2=history-1, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [unpause a, unpause c, fence b below a]

a hand-over that stopped after a sentinel got the hello is completed:
  about: the higher epoch wins
  rounds:
    - redis: { a: master 1000, b: master 1000 replid=history-2 replid2=history-1, c: replica b 1000 }
      sentinels: { a: a 7, b: b 8, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["route b epoch 8 MasterRouted, cut a", fence a below b]

the Service stays with a promoted server while the only sentinel that knows it is silent:
  about: the leader ended during a hand-over, and the other handler has moved the Service (found by simulation, seed 8313605)
  rounds:
    - redis: { a: master 1000, b: master 1200 replid=history-2 replid2=history-1, c: replica b 1200 replid=history-2 }
      sentinels: { a: a 7, b: timeout, c: a 7 }
      service: { selects: b, record: b epoch 8 replid=history-2 }
      plan: [fence a below b]

a handler that has just started waits for the recorded master before it believes sentinels with a lower epoch:
  about: the former master can answer first
  rounds:
    - redis: { a: master 1000, b: unknown for=10ms, c: replica a 1000 }
      sentinels: { a: a 7, b: timeout, c: a 7 }
      service: { selects: b, record: b epoch 8 replid=history-2 }
      plan: []
    - at: 80ms
      redis: { b: master 1200 replid=history-2 replid2=history-1 }
      plan: [fence a below b]

the Service returns to the master of the sentinels when the recorded one has been silent for down-after:
  about: the last answer of the recorded master is from before its promotion, and no sentinel would ever declare it down
  rounds:
    - redis: { a: master 1000, b: timeout followed=a for=3s, c: replica a 1000 }
      sentinels: { a: a 7, b: timeout, c: a 7 }
      service: { selects: b, record: b epoch 8 replid=history-2 }
      plan: []
    - at: 3s
      redis: { b: timeout followed=a for=6s }
      plan: ["route a epoch 7 MasterRouted, cut b"]

the successor of a silent recorded master is routed at once, also with a lower epoch:
  about: new sentinels begin their epochs again
  rounds:
    - redis: { a: timeout for=500ms, b: master 1200 replid=history-2 replid2=history-1, c: replica b 1200 replid=history-2 }
      sentinels: { a: timeout, b: b 1, c: b 1 }
      service: { selects: a, record: a epoch 7 replid=history-1 }
      plan: ["route b epoch 1 MasterRouted, cut a"]

a server at the address of an ended pod is not a member:
  about: an evicted pod stays listed for long; a server that gets its address, and needs no password, has the data of another application
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: master 5000 no-report }
      pods: { c: ended }
      sentinels: { a: a 7, b: a 7, d: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 1s
      redis: { c: replica b 5000 no-report }
      plan: []
    - at: 2s
      when: the pod object is gone, and the connection still exists
      redis: { c: master 5000 no-report }
      pods: { c: orphan terminating }
      plan: []

a process that still runs after the end of its pod is fenced:
  about: the pod was deleted by force, or is on a lost node; the boot report shows that it is the same process
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: master 500 }
      pods: { c: ended }
      sentinels: { a: a 7, b: a 7, d: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [fence c below a]

the former master is fenced while Sentinel still moves the replicas:
  about: that takes seconds, in which the former master took writes that were lost (found by simulation, seed 2304979)
  rounds:
    - redis: { a: master 1500, b: master 1000 replid=history-2 replid2=history-1, c: replica a 1000 }
      sentinels: { a: a 7, b: b 8, c: b 8 electing }
      service: { selects: b, record: b epoch 8 replid=history-2 }
      plan: [fence a below b]

a master is paused as soon as Sentinel has promoted one of its replicas:
  about: the sentinels name the new master up to a second later, and the writes of that second were lost (found by simulation)
  rounds:
    - redis: { a: master 1500, b: master 1000 replid=history-2 replid2=history-1, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 electing }
      service: { selects: a, record: a epoch 7 }
      hint: b
      plan: [pause a]
      says: [MasterPaused]

a sentinel that has ended in a terminating pod does not prevent the demotion of a second master:
  about: the second master missed all later writes, and replaced the first when its pod ended (found by simulation, seed 3903726)
  rounds:
    - redis: { a: master 1200, b: master 1000 replid=history-2 replid2=history-1 }
      pods: { a: terminating }
      sentinels: { a: refused, b: idle }
      service: { selects: a, record: a epoch 7 }
      plan: [fence b below a]

sentinels in TILT mode count for the demotion of a second master:
  about: the former master stayed writable until the TILT mode ended after 30 s (found by simulation, seed 412579069)
  rounds:
    - redis: { a: master 1500, b: master 5000 replid=history-2 replid2=history-1 }
      sentinels: { a: b 8 tilt, b: b 8 }
      service: { selects: b, record: b epoch 8 replid=history-2 }
      plan: [fence a below b]
    - when: all sentinels are in TILT mode
      sentinels: { a: b 8 tilt, b: b 8 tilt }
      plan: [fence a below b]

sentinels in TILT mode do not count if one of them may know a newer master:
  about: the second master may be the elected server
  rounds:
    - redis: { a: master 1000, b: master 1000 replid=history-2 replid2=history-1, c: replica a 1000 }
      sentinels: { a: a 7 tilt, b: b 8 tilt, c: a 7 tilt }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - when: SENTINEL MONITOR had reset the epochs before the election
      sentinels: { a: b 1 tilt, b: b 1 tilt, c: b 1 tilt }
      plan: []
    - when: a sentinel has not finished its failover
      sentinels: { a: a 7 tilt, b: a 7 tilt electing, c: a 7 tilt }
      plan: []

the Service stays with a promoted server that has missed one answer:
  about: the sentinels that answer still name the former master, which lacks the newest writes
  rounds:
    - redis: { a: master 1000, b: unknown was-master replid=history-2 replid2=history-1, c: replica b 1200 replid=history-2 }
      sentinels: { a: a 7, b: timeout, c: a 7 }
      service: { selects: b, record: b epoch 8 replid=history-2 }
      plan: []
