services:
  adminer:
    image: adminer
    ports: ["127.0.0.1:8080:8080"]
    depends_on: [db]
  db:
    image: pgvector/pgvector:pg17
    environment:
      POSTGRES_PASSWORD: $SERVICE_PASSWORD_POSTGRES
    volumes:
      - data:/var/lib/postgresql/data
      - ./init.sql:/docker-entrypoint-initdb.d/init.sql
volumes:
  data:
