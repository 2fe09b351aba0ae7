a rollout brings separate users:
  about: while pods of both kinds run, each server accepts both kinds of login
  rounds:
    - redis: { a: master 1000, b: replica a 1000 }
      pods: { b: separate-users }
      sentinels: { a: a 7, b: a 7 }
      service: { selects: a, record: a epoch 7 }
      given: { a/redis: nothing, b/redis: nothing, b/sentinel: nothing away }
      plan: ["set-users both: a/redis (lacks them) b/redis"]
    - at: 1s
      given: { a/redis: both, b/redis: both, b/sentinel: both locked-out }
      plan: ["set-users both:"]
    - { at: 2s, given: { b/sentinel: both }, plan: [], says: [SettingsDiffer] }
    - { at: 3s, given: { a/redis: both restarted }, plan: ["set-users both: a/redis (lacks them)"] }
    - at: 4s
      pods: { a: separate-users }
      given: { a/redis: nothing }
      plan: ["set-users separate: a/redis b/redis b/sentinel"]
    - { at: 5s, given: { a/redis: failed at=4s, b/redis: separate, b/sentinel: separate }, plan: [], says: [SettingsDiffer] }
    - { at: 10s, plan: ["set-users separate: a/redis"] }
    - { at: 11s, given: { a/redis: separate }, plan: [], says: [SettingsDiffer, UsersChanged] }
    - { at: 60s, plan: [], says: [SettingsDiffer] }

a new leader gives the users again:
  about: another leader may have changed them
  memory: { leadsNew: true }
  rounds:
    - redis: { a: master 1000 }
      pods: { a: separate-users }
      sentinels: { a: a 7 }
      service: { selects: a, record: a epoch 7 }
      given: { a/redis: separate at=-5s }
      plan: [unpause a, "set-users separate: a/redis"]
