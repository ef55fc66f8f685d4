# What the Prometheus of docker-compose.yml asks.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: vivim
    static_configs:
      - targets: [node1:8080, node2:8080, node3:8080, node4:8080]
