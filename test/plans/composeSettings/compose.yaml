services:
  web:
    image: shop
    depends_on: { migrate: { condition: service_completed_successfully } }
    x-selfman:
      port: 3000
      domains: Shop.Example.org
      path: /shop
      check: /up
      rate_limits: { /shop/login: 5/min }
      max_body_size: 1m
      tcp: ["2222:22", 1883]
      start_timeout: 1m30s
  migrate: { image: shop, ports: ["81:80"], x-selfman: { tcp: [], start_timeout: 500ms } }
  cache: { image: redis, x-selfman: { store: true } }
