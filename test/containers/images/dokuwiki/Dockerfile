FROM scratch
ADD debian.tar /
ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
RUN sed -i 's/^listen = .*/listen = 9000/' /etc/php/8.2/fpm/pool.d/www.conf && mkdir -p /run/php \
  && echo "<?php \$conf['useacl'] = 0; \$conf['updatecheck'] = 0; \$conf['dnslookups'] = 0;" > /etc/dokuwiki/local.php
VOLUME /var/lib/dokuwiki/data
STOPSIGNAL SIGQUIT
EXPOSE 9000
CMD ["php-fpm8.2", "--nodaemonize", "--force-stderr"]
