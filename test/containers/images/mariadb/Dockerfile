FROM scratch
ADD debian.tar /
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
RUN rm -r /var/lib/mysql /usr/share/doc && install -d -o mysql -g mysql /var/lib/mysql /run/mysqld \
 && printf '[mariadbd]\nbind-address=*\nskip-name-resolve\n' > /etc/mysql/mariadb.conf.d/99-container.cnf
COPY --chmod=755 entrypoint /usr/local/bin/
VOLUME /var/lib/mysql
EXPOSE 3306
ENTRYPOINT ["entrypoint"]
CMD ["mariadbd"]
