three pods, all at once:
  about: the oldest pod is claimed, promoted, selected by the Service, and monitored by the sentinels
  rounds:
    - redis: { a: replica none 0, b: replica none 0, c: replica none 0 }
      pods: { a: created=2s, b: created=1s, c: created=3s }
      sentinels: { a: idle, b: idle, c: idle }
      service: {}
      plan: [claim b]
      state: waiting
    - at: 20ms
      when: the claim is on the Service
      service: { record: b epoch 0 claimed since=0 }
      plan: ["promote b for bootstrap after none: votes 0 epoch 0 others a c told a b c"]
      state: waiting
    - at: 40ms
      when: b is master
      redis: { a: replica b 0 keys=0, b: master 0, c: replica b 0 keys=0 }
      plan: [route b epoch 0 MasterRouted, "monitor at a: b quorum 2", "monitor at b: b quorum 2", "monitor at c: b quorum 2"]
    - at: 80ms
      service: { selects: b, record: b epoch 0 }
      sentinels: { a: b 0, b: b 0, c: b 0 }
      plan: []
      state: ok

a file with keys that no server has loaded:
  about: the group never starts empty over that file, not even if an empty pod was claimed before
  rounds:
    - redis: { a: replica none 0 keys=0, b: replica none 0 keys=0 files-hold-keys, c: replica none 0 keys=0 }
      sentinels: { a: idle, b: idle, c: idle }
      service: {}
      plan: []
      says: [WaitingForPods]
      because: [pod b has a data file with keys that its server did not load]
    - at: 60s
      service: { record: a epoch 0 claimed since=0 }
      plan: []
    - at: 70s
      when: b was restarted and has loaded it
      redis: { b: replica none 0 keys=9 files-hold-keys }
      plan: [claim b]

the group waits for the oldest pod, with a time limit:
  about: a slow image pull on one node
  memory: { firstSeen: 0s }
  rounds:
    - redis: { a: "-", b: replica none 0, c: replica none 0 }
      pods: { a: created=1s no-ip, b: created=2s, c: created=3s }
      sentinels: { a: "-", b: idle, c: idle }
      service: {}
      plan: []
      state: waiting
    - at: 8s
      plan: [claim b]

a pod with the role master is the first master, whatever its age:
  about: the Deployment for the master has this role
  rounds:
    - redis: { a: replica none 0, b: replica none 0, c: replica none 0 }
      pods: { a: role=replica, b: role=replica, c: role=master created=9s }
      sentinels: { d: idle, e: idle, f: idle }
      service: {}
      plan: [claim c]

a pod with the role auto becomes the first master if one with the role master never starts:
  about: a first master that cannot be scheduled must not block the group
  memory: { firstSeen: 0s }
  rounds:
    - redis: { a: replica none 0, m: "-" }
      pods: { a: role=auto, m: role=master no-ip }
      sentinels: { d: idle, e: idle, f: idle }
      service: {}
      plan: []
      says: [WaitingForPods]
    - at: 9s
      plan: [claim a]

with replicas only the group waits and reports it:
  about: a pod with the role replica is never the first master
  rounds:
    - redis: { a: replica none 0, b: replica none 0 }
      pods: { a: role=replica, b: role=replica }
      sentinels: { d: idle, e: idle, f: idle }
      service: {}
      plan: []
      says: [WaitingForPods]
      because: [all redis pods have role replica]
      state: waiting

with sentinels only the group waits and reports it:
  about: the three Deployments can be applied in any order
  rounds:
    - sentinels: { d: idle, e: idle, f: idle }
      service: {}
      plan: []
      says: [WaitingForPods]
      because: [no Redis pod of the group runs]

a claim of a deleted pod is replaced:
  about: the node died between the claim and the promotion
  rounds:
    - redis: { b: replica none 0, c: replica none 0 }
      sentinels: { b: idle, c: idle }
      service: { record: a epoch 0 claimed since=-1s }
      plan: [claim b]

the group waits for a silent claimed pod, then claims another one:
  about: the pod may still be starting
  rounds:
    - redis: { a: unknown, b: replica none 0, c: replica none 0 }
      sentinels: { a: idle, b: idle, c: idle }
      service: { record: a epoch 0 claimed since=-1s }
      plan: []
      says: [WaitingForPods]
    - at: 9s
      plan: [claim b]

a handler died between promotion and route:
  about: the claim names the pod and its ROLE is master, so the next handler continues from these facts
  rounds:
    - redis: { a: replica none 0, b: master 0, c: replica none 0 }
      sentinels: { a: idle, b: idle, c: idle }
      service: { record: b epoch 0 claimed since=-20s }
      plan:
        - route b epoch 0 MasterRouted
        - attach a to b
        - attach c to b
        - "monitor at a: b quorum 2"
        - "monitor at b: b quorum 2"
        - "monitor at c: b quorum 2"

without a record the group waits for all pods, then claims the best data:
  about: the Service was deleted, and with it the record
  memory: { firstSeen: 0s }
  rounds:
    - redis: { a: replica none 0 keys=0, b: replica none 500 keys=50 rdb=-60s, c: "-" }
      pods: { c: no-ip volume=data-c }
      sentinels: { a: idle, b: idle, c: "-" }
      service: {}
      plan: []
      state: waiting
    - at: 5s
      when: c comes with fresher files
      redis: { c: replica none 700 keys=70 rdb=-30s }
      pods: { c: volume=data-c }
      sentinels: { c: idle }
      plan: [claim c]

without a record, with data on volumes and pods that start one after the other:
  about: the Service was deleted during an outage; the first pod has old data, and the next one is created only when the first is Ready
  memory: { firstSeen: 0s }
  show: [mark-pod]
  rounds:
    - redis: { a: replica none 500 keys=50 rdb=-600s }
      pods: { a: volume=data-a gate created=3599s }
      sentinels: { a: idle }
      service: {}
      plan: [mark a in sync]
      says: [WaitingForPods]
      because: [redis-ha waits for pods that are not created yet]
      state: waiting
    - at: 4s
      when: the first pod is Ready, so the last master's pod is created
      redis: { b: replica none 700 keys=70 rdb=-30s }
      pods: { a: volume=data-a gate in-sync created=3599s, b: volume=data-b gate created=3602s }
      sentinels: { b: idle }
      plan: [mark b in sync]
      state: waiting
    - at: 18s
      when: no further pod has started
      pods: { b: volume=data-b gate in-sync created=3602s }
      plan: [claim b]

the group waits for a pod that is loading its data:
  about: it has no keys yet; an empty pod must not replace its data
  memory: { firstSeen: -60s }
  rounds:
    - redis: { a: replica none 0 keys=0 loading, b: replica none 0 keys=0, c: replica none 0 keys=0 }
      sentinels: { a: idle, b: idle, c: idle }
      service: {}
      plan: []
      state: waiting
    - at: 20s
      when: it has loaded
      redis: { a: replica none 900 keys=90 }
      plan: [claim a]

an empty pod was claimed, and then a pod with data started:
  about: the claim moves to the pod with data, and no data is lost
  rounds:
    - redis: { a: replica none 0, b: replica none 500 keys=50 rdb=-60s }
      pods: { b: volume=data-b }
      sentinels: { a: idle, b: idle }
      service: { record: a epoch 0 claimed since=-1s }
      plan: [claim b]

the claimed pod is loading:
  about: a promotion would fail with LOADING and be repeated without a pause
  rounds:
    - redis: { a: replica none 0 keys=10 loading, b: replica none 0 }
      sentinels: { a: idle, b: idle }
      service: { record: a epoch 0 claimed since=-1s }
      plan: []
      state: waiting

a handler that does not lead does not bootstrap:
  about: only the holder of the Lease promotes
  rounds:
    - leading: false
      redis: { a: replica none 0, b: replica none 0 }
      sentinels: { a: idle, b: idle }
      service: {}
      plan: []
      state: masterless

a sentinel names a master, and the Service has no record:
  about: the group already runs, so no first master is chosen
  rounds:
    - redis: { a: timeout, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: {}
      plan: [record a epoch 7]
      state: masterless

an empty master without a record is not claimed if another pod has data:
  about: a user promoted it by hand, and the Service was deleted
  rounds:
    - redis: { a: master 0, b: replica none 500 keys=50 rdb=-60s }
      sentinels: { a: idle, b: idle }
      service: {}
      plan: [claim b]

a new group does not start empty while an outsider of its workload is starting:
  about: the Service sent clients to that pod a moment later, and their writes were lost (found by simulation, seed 3600645)
  rounds:
    - redis: { a: replica none 0 keys=0 }
      sentinels: { a: idle }
      service: {}
      outsideUnread: true
      plan: []
      says: [WaitingForPods]
    - at: 2s
      when: the outsider was deleted
      outsideUnread: false
      plan: ["claim a"]

a pod with data that has missed one answer is not passed over:
  about: the Service was deleted, and the wait for missing pods is over
  rounds:
    - redis: { a: unknown known, b: replica none 500 }
      sentinels: { a: idle, b: idle }
      service: {}
      plan: []
    - at: 200s
      plan: []
