x-app: &app
  build: .
  restart: unless-stopped
  environment:
    BROKER: redis://redis:6379/0
    RESULTS: redis://redis:6379/1
  depends_on:
    - redis

services:
  web:
    <<: *app
    ports:
      - "8000:8000"
  worker:
    <<: *app
    command: python -m celery -A squares.queue worker --concurrency 1
  redis:
    image: redis:7-alpine
