services:
  wordpress:
    image: wordpress
    restart: always
    ports:
      - 8080:80
    environment:
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_NAME: blog
      WORDPRESS_DB_USER: blog
      WORDPRESS_DB_PASSWORD: example
    volumes:
      - pages:/var/www/html
  db:
    image: mariadb:10.11
    restart: always
    ports:
      - 3306:3306
    environment:
      MYSQL_DATABASE: blog
      MYSQL_USER: blog
      MYSQL_PASSWORD: example
      MYSQL_RANDOM_ROOT_PASSWORD: "1"
    volumes:
      - tables:/var/lib/mysql
volumes:
  pages:
  tables:
