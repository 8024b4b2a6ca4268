<?php
// Runs a job queue on phpredis while the master changes. Input and output are as in node-clients/at-work.mjs. Like typical PHP programs, it reconnects when a
// connection has ended.
// Usage: php at_work.php router PORT | sentinel PORT...
[$way, $ports] = [$argv[1], array_slice($argv, 2)];
$prefix = "work-phpredis-$way";
stream_set_blocking(STDIN, false);

function connect($way, $ports) {
    while (true) {
        try {
            [$host, $port] = ['127.0.0.1', (int)$ports[0]];
            if ($way == 'sentinel') {
                $found = (new RedisSentinel('127.0.0.1', (int)$ports[array_rand($ports)], 1))->getMasterAddrByName('mymaster');
                [$host, $port] = [$found[0], (int)$found[1]];
            }
            $redis = new Redis();
            if ($redis->connect($host, $port, 1)) {
                $redis->setOption(Redis::OPT_READ_TIMEOUT, -1);
                // If a connection ends just after a request was sent, phpredis would open another one, and wait there for ever for the reply.
                $redis->setOption(Redis::OPT_MAX_RETRIES, 0);
                return $redis;
            }
        } catch (RedisException $error) {
        }
        usleep(20000);
    }
}

$redis = connect($way, $ports);
[$last, $from, $added, $done, $asked] = [0, 0, [], [], null];
while (true) {
    try {
        $last++;
        $length = $redis->rPush($prefix, $last);
        if ($length === false) {
            echo 'error: ', $redis->getLastError(), "\n";
            $redis->clearLastError();
        } else {
            $added[$last] = true;
        }
        $taken = $redis->blPop([$prefix], 1);
        if ($taken) {
            $done[(int)$taken[1]] = ($done[(int)$taken[1]] ?? 0) + 1;
        } elseif ($redis->getLastError() !== null) {
            echo 'error: ', $redis->getLastError(), "\n";
            $redis->clearLastError();
        }
    } catch (RedisException $error) {
        echo 'error: ', $error->getMessage(), "\n";
        $redis = connect($way, $ports);
    }
    if ($asked === null && ($line = fgets(STDIN)) !== false) {
        [$round, $kind] = explode(' ', trim($line));
        if ($kind == 'end') {
            break;
        }
        $asked = [$round, $kind, $last];
    }
    if ($asked !== null && max(array_merge([0], array_keys($done))) > $asked[2]) {
        if ($asked[1] == 'planned') {
            // Jobs that were added after the input line may still be queued, so they do not count as missing.
            $missing = count(array_filter(array_keys($added), fn($one) => $one > $from && $one <= $asked[2] && !isset($done[$one])));
            $twice = count(array_filter($done, fn($times, $one) => $one > $from && $times > 1, ARRAY_FILTER_USE_BOTH));
            echo "$asked[0]: missing $missing, twice $twice\n";
        }
        echo "$asked[0]: working\n";
        [$from, $asked] = [$asked[2], null];
    }
    usleep(20000);
}
echo "done\n";
