<?php
// A Redis Cluster client increments each key named on standard input, and prints the reply or the error.
// Usage: counter.php phpredis|predis PORT...
error_reporting(E_ERROR);
$seeds = array_map(fn ($port) => "127.0.0.1:$port", array_slice($argv, 2));
if ($argv[1] === 'predis') {
    require 'Predis/Autoloader.php';
    Predis\Autoloader::register();
    $client = new Predis\Client(array_map(fn ($seed) => "tcp://$seed", $seeds), ['cluster' => 'redis']);
} else {
    $client = new RedisCluster(null, $seeds, 5, 5);
}
while (($line = fgets(STDIN)) !== false) {
    try {
        echo $client->incr(trim($line)) ?: $client->getLastError(), "\n";
    } catch (Exception $error) {
        echo get_class($error), ': ', $error->getMessage(), "\n";
    }
}
