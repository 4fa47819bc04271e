<?php
foreach (['HOST', 'USER', 'PASSWORD', 'NAME'] as $part) define("DB_$part", getenv("WORDPRESS_DB_$part"));
define('WP_HTTP_BLOCK_EXTERNAL', true);
define('DISABLE_WP_CRON', true);
$table_prefix = 'wp_';
require_once ABSPATH . 'wp-settings.php';
