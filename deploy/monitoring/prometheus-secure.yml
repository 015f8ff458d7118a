# Scrapes a secure Stator cluster on three machines. Copy the directory "monitor" from `stator init` beside this file.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

scrape_configs:
  # The rules and dashboards need "stator" in the job's name.
  - job_name: stator
    scheme: https
    tls_config:
      ca_file: monitor/ca.crt
      cert_file: monitor/tls.crt
      key_file: monitor/tls.key
      server_name: stator # in every server certificate of `stator init`
    static_configs:
      - labels: {cluster: main}
        # The metrics ports. With separate roles, add 7202 and 7302 of each machine. Do not list API ports as well.
        targets: [db1:7102, db2:7102, db3:7102]
