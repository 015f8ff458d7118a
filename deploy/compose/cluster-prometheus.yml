global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [/etc/prometheus/alerts.yml]

scrape_configs:
  - job_name: stator
    static_configs:
      - targets: ["server-a:7102", "server-b:7102", "server-c:7102"]
