# When an operator wants to hear of a cluster. What each means and what to do: docs/operations/monitoring.md#alerts.
# A node that is down or starting exports few metrics or none. An alert must not take that silence for good news.
groups:
  - name: vivim
    rules:
      # These two keep their last value while no node reports one. A node that has not joined sees nobody, so one witness is enough.
      - record: vivim:member_up
        expr: max by (member) (vivim_cluster_member_up) or (vivim:member_up unless on () vivim_cluster_member_up)
      - record: vivim:stores_writable
        expr: max(vivim_probe_healthy{probe="stores"}) or vivim:stores_writable
      - alert: NodeSilent
        expr: up{job="vivim"} == 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} does not answer"
      - alert: NodeNotReady
        expr: up{job="vivim"} unless on (instance) vivim_ready == 1
        for: 1m
        annotations:
          summary: >-
            {{ $labels.instance }} is not ready
            {{- range printf "vivim_probe_healthy{instance='%s'} == 0" $labels.instance | query }}; probe {{ .Labels.probe }}{{ end }}
      - alert: MemberMissing
        expr: vivim:member_up == 0
        for: 1m
        annotations:
          summary: "{{ $labels.member }} is not a working member of the cluster"
      - alert: ChainStands
        expr: absent(vivim_block_age_seconds < 60)
        for: 1m
        annotations:
          summary: No node reports a recent block
      - alert: DatabaseDown
        expr: vivim:stores_writable == 0
        for: 30s
        annotations:
          summary: No node can write its journals and signer rows
      - alert: JournalFailing
        expr: increase(vivim_journal_failures_total[5m]) > 0
        annotations:
          summary: "{{ $labels.instance }} has failed to write the journal {{ $labels.journal }} in the last five minutes"
      - alert: DiskFilling
        expr: last_over_time(vivim_disk_free_bytes[5m]) < 2147483648
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B left on the disk of its data folder"
      - alert: NodeBehind
        expr: scalar(max(vivim_network_height offset 30s)) - last_over_time(vivim_committed_height[5m]) > 10
        for: 30s
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} heights behind"
      - alert: ClockBehind
        expr: vivim_chain_time_ahead_seconds > 2
        for: 1m
        annotations:
          summary: "the chain's time is {{ $value | humanizeDuration }} ahead of the clock of {{ $labels.instance }}: set the clock if it is wrong"
      - alert: PeerMissing
        expr: vivim_peers_missing > 0
        for: 2m
        annotations:
          summary: "{{ $labels.instance }} is not connected to {{ $value }} of the peers that it wants"
      - alert: PoolFilling
        expr: sum(vivim_pool_pending_transactions) > 50000
        for: 1m
        annotations:
          summary: "{{ $value }} transactions wait for a block"
      # A mined chain commits at its finality depth, and only such a chain has the last metric.
      - alert: CommitSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(vivim_commit_latency_seconds_bucket[2m]))) > 15 unless on () vivim_mining_stopped
        for: 5m
        annotations:
          summary: "One in a hundred transactions takes {{ $value | humanizeDuration }} to its commit, or longer"
      - alert: ConsensusStruggles
        expr: max(vivim_consensus_round) >= 5
        for: 1m
        annotations:
          summary: A height has needed more than five rounds, and has no block yet
      - alert: JournalSlow
        expr: histogram_quantile(0.99, sum by (instance, journal, le) (rate(vivim_journal_write_seconds_bucket[2m]))) > 0.5
        for: 5m
        annotations:
          summary: "{{ $labels.instance }}: the journal {{ $labels.journal }} takes {{ $value | humanizeDuration }} for a write"
      - alert: MailboxFilling
        expr: vivim_mailbox_depth_messages > 10000
        for: 1m
        annotations:
          summary: "{{ $labels.instance }}: {{ $value }} messages wait for an actor of the kind {{ $labels.actor }}"
      - alert: ActorsFailing
        expr: sum by (instance, kind) (increase(vivim_supervision_events_total{kind=~"restarted|escalated|backed-off"}[5m])) > 10
        for: 1m
        annotations:
          summary: '{{ $labels.instance }}: actors were {{ $labels.kind }} {{ $value | printf "%.0f" }} times in five minutes'
      - alert: DataDamaged
        expr: last_over_time(vivim_data_damaged_files[5m]) > 0
        annotations:
          summary: "{{ $labels.instance }} has found damage: its log names the files"
      - alert: WorkerUnwell
        expr: max by (worker) (vivim_worker_health{status=~"unhealthy|degraded"}) == 1
        for: 5m
        annotations:
          summary: "{{ $labels.worker }} is not healthy"
      - alert: PartFailing
        expr: vivim_part_outage == 1
        for: 5m
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.part }}/{{ $labels.activity }} keeps failing; the log has the cause"
      - alert: MessagesUndelivered
        expr: max(vivim_messages_oldest_undelivered_seconds) > 600
        for: 5m
        annotations:
          summary: "a message has waited {{ $value | humanizeDuration }} for another operator, whom the log names"
      - alert: ModerationOverdue
        expr: max(vivim_moderation_overdue) > 0
        annotations:
          summary: "{{ $value }} reports, appeals or proposals have waited more than a day for a moderator"
      - alert: TaskInDoubt
        expr: vivim_worker_in_doubt_tasks > 0
        annotations:
          summary: "{{ $labels.worker }} has {{ $value }} tasks of which nobody knows whether they were done"
      - alert: AgentsStopped
        expr: max(vivim_agents_emergency_stop) == 1
        annotations:
          summary: "the agents' emergency stop holds"
      - alert: DecisionsWaiting
        expr: max(vivim_agents_decisions_waiting) > 0
        for: 15m
        annotations:
          summary: "{{ $value }} decisions of agents wait for a person"
      - alert: AgentBudgetSpent
        expr: max(vivim_agents_budgets_spent) > 0
        annotations:
          summary: "an agent's budget is spent, so its model decides nothing"
      - alert: AgentModelFailing
        expr: max(vivim_agents_models_failing) > 0
        for: 10m
        annotations:
          summary: "an agent's provider gives no answers"
      - alert: RulesMissing
        expr: vivim_rules_missing == 1
        annotations:
          summary: "{{ $labels.instance }} lacks the rules that the chain plans: upgrade it"
      - alert: BackupOld
        expr: last_over_time(vivim_backup_age_seconds[5m]) > 172800
        for: 5m
        annotations:
          summary: "the newest backup of {{ $labels.instance }} is {{ $value | humanizeDuration }} old"
      - alert: CertificateExpiring
        expr: last_over_time(vivim_certificate_remaining_seconds[5m]) < 30 * 86400
        for: 1m
        annotations:
          summary: "the certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
      - alert: MemoryHigh
        expr: dotnet_process_memory_working_set_bytes{job="vivim"} > 1e9
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanize1024 }}B"
