services:
  server:
    image: gitea/gitea:1.25
    restart: always
    environment:
      - GITEA__database__DB_TYPE=postgres
      - GITEA__database__HOST=db:5432
      - GITEA__database__NAME=forge
      - GITEA__database__USER=gitea
      - GITEA__database__PASSWD=${DB_PASSWORD:-example}
      - GITEA__security__INSTALL_LOCK=true
    volumes:
      - ./gitea:/data
    ports:
      - "3000:3000"
      - "2222:22"
    depends_on:
      - db
  db:
    image: postgres:15
    restart: always
    environment:
      - POSTGRES_DB=forge
      - POSTGRES_USER=gitea
      - POSTGRES_PASSWORD=${DB_PASSWORD:-example}
    volumes:
      - ./postgres:/var/lib/postgresql/data
