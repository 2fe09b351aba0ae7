a replica that cannot load the master's data is reported:
  about: the image was changed to a version that cannot read the data, and the roll-out never ends
  rounds:
    - redis:
        a: master 1000 copies=2 version=8.0
        b: replica a 1000 version=8.0
        c: replica a 0 down=always version=7.2 linked=a
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: []
    - at: 5s
      redis: { a: master 1000 copies=7 version=8.0 }
      plan: []
      says: []
    - at: 11s
      when: ten copies have failed
      redis: { a: master 1000 copies=12 version=8.0 }
      plan: []
      says: [CopyFailed]
    - at: 12s
      when: the replica has the data
      redis: { c: replica a 1000 version=8.0 }
      plan: []
      says: []

a long first copy is not reported:
  about: it takes minutes with much data
  rounds:
    - redis: { a: master 1000 copies=1, b: replica a 1000, c: replica a 0 down=always syncing linked=a }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 300s
      redis: { c: replica a 0 down=always syncing loading linked=a }
      plan: []
      says: []
    - at: 400s
      when: the copy has begun again and again
      redis: { a: master 1000 copies=30, c: replica a 0 down=always syncing linked=a }
      plan: []
      says: [Stalled]
      because: [client-output-buffer-limit]
