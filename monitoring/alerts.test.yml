# Cases for `promtool test rules`. They cover silent nodes, and the alerts for which `Vivim.Tests/scripts/faults.sh alerts` has no real outage.
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: alerts keep firing while no node reports anything, and resolve when a node does
    interval: 1m
    input_series:
      - { series: 'vivim_block_age_seconds{instance="a"}', values: "1 61 121 stale _x16 1" }
      - { series: 'vivim_probe_healthy{instance="a",probe="stores"}', values: "1 0 0 stale _x16 1" }
      - { series: 'vivim_cluster_member_up{instance="a",member="b"}', values: "1 0 0 stale _x16 1" }
    promql_expr_test:
      - expr: count(count_over_time(ALERTS{alertstate="firing"}[16m30s]) == 17) by (alertname)
        eval_time: 19m
        exp_samples:
          - { labels: '{alertname="ChainStands"}', value: 1 }
          - { labels: '{alertname="DatabaseDown"}', value: 1 }
          - { labels: '{alertname="MemberMissing"}', value: 1 }
      - { expr: ALERTS, eval_time: 20m, exp_samples: [] }

  - name: a full mailbox, much memory and a task in doubt fire and resolve
    interval: 1m
    input_series:
      - { series: vivim_block_age_seconds, values: "1x10" }
      - { series: 'vivim_mailbox_depth_messages{actor="ledger"}', values: "10001x7 0x2" }
      - { series: 'dotnet_process_memory_working_set_bytes{job="vivim"}', values: "1100000000x7 400000000x2" }
      - { series: 'vivim_worker_in_doubt_tasks{worker="w"}', values: "1x7 0x2" }
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) by (alertname)
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="MailboxFilling"}', value: 1 }
          - { labels: '{alertname="MemoryHigh"}', value: 1 }
          - { labels: '{alertname="TaskInDoubt"}', value: 1 }
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }

  - name: an emergency stop and waiting decisions fire and resolve
    interval: 1m
    input_series:
      - { series: vivim_block_age_seconds, values: "1x20" }
      - { series: vivim_agents_emergency_stop, values: "1x17 0x2" }
      - { series: vivim_agents_decisions_waiting, values: "3x17 0x2" }
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) by (alertname)
        eval_time: 16m
        exp_samples:
          - { labels: '{alertname="AgentsStopped"}', value: 1 }
          - { labels: '{alertname="DecisionsWaiting"}', value: 1 }
      - { expr: ALERTS, eval_time: 19m, exp_samples: [] }

  - name: a spent budget fires at once, and a failing provider after ten minutes
    interval: 1m
    input_series:
      - { series: vivim_block_age_seconds, values: "1x14" }
      - { series: vivim_agents_budgets_spent, values: "1x11 0x2" }
      - { series: vivim_agents_models_failing, values: "1x11 0x2" }
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) by (alertname)
        eval_time: 1m
        exp_samples: [{ labels: '{alertname="AgentBudgetSpent"}', value: 1 }]
      - expr: count(ALERTS{alertstate="firing"}) by (alertname)
        eval_time: 11m
        exp_samples:
          - { labels: '{alertname="AgentBudgetSpent"}', value: 1 }
          - { labels: '{alertname="AgentModelFailing"}', value: 1 }
      - { expr: ALERTS, eval_time: 13m, exp_samples: [] }

  - name: missing rules fire, and resolve with the upgrade
    interval: 1m
    input_series:
      - { series: vivim_block_age_seconds, values: "1x5" }
      - { series: vivim_rules_missing, values: "1x2 0x2" }
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) by (alertname)
        eval_time: 1m
        exp_samples:
          - { labels: '{alertname="RulesMissing"}', value: 1 }
      - { expr: ALERTS, eval_time: 4m, exp_samples: [] }

  - name: an overdue report fires and resolves
    interval: 1m
    input_series:
      - { series: vivim_block_age_seconds, values: "1x5" }
      - { series: vivim_moderation_overdue, values: "1x2 0x2" }
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) by (alertname)
        eval_time: 1m
        exp_samples:
          - { labels: '{alertname="ModerationOverdue"}', value: 1 }
      - { expr: ALERTS, eval_time: 4m, exp_samples: [] }

  - name: a degraded worker, a failing part and an old undelivered message fire and resolve
    interval: 1m
    input_series:
      - { series: vivim_block_age_seconds, values: "1x10" }
      - { series: 'vivim_worker_health{worker="w",status="degraded"}', values: "1x7 stale" }
      - { series: 'vivim_part_outage{part="messaging",activity="commits"}', values: "1x7 0x2" }
      - { series: vivim_messages_oldest_undelivered_seconds, values: "601+60x7 0x2" }
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) by (alertname)
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="MessagesUndelivered"}', value: 1 }
          - { labels: '{alertname="PartFailing"}', value: 1 }
          - { labels: '{alertname="WorkerUnwell"}', value: 1 }
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
