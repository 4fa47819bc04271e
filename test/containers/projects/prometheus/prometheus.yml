scrape_configs:
  - job_name: own
    scrape_interval: 2s
    static_configs: [{ targets: ["prometheus:9090"] }]
