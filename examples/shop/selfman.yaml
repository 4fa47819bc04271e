# Three tiers on the same peers: selfman deploy examples/shop
name: shop
services:
  web:
    command: node web.mjs
    instances: 2-6
    goal: p99 < 250 ms
    depends_on: [prices, orders]
  prices:
    command: node prices.mjs
    instances: 2
  orders:
    store: redis
