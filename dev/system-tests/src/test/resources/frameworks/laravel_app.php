<?php
// Laravel's sessions, cache, lock and login limit in two regions: php laravel_app.php PORT PORT
// Connection and prefixes are those of a new application's config/database.php and config/cache.php.

use Illuminate\Cache\RateLimiter;
use Illuminate\Cache\RedisStore;
use Illuminate\Cache\Repository;
use Illuminate\Redis\RedisManager;
use Illuminate\Session\CacheBasedSessionHandler;
use Illuminate\Session\Store;

error_reporting(E_ALL & ~E_DEPRECATED);
require 'Illuminate/Cache/autoload.php';
require 'Illuminate/Redis/autoload.php';
require 'Illuminate/Session/autoload.php';

function cacheAt($port, $database)
{
    $redis = new RedisManager(null, 'phpredis', [
        'options' => ['prefix' => 'laravel_database_'],
        'default' => ['host' => '127.0.0.1', 'port' => $port, 'database' => $database],
    ]);
    return new Repository(new RedisStore($redis, 'laravel_cache'));
}

function sessionAt($port, $id = null)
{
    $session = new Store('laravel_session', new CacheBasedSessionHandler(cacheAt($port, 0), 120), $id);
    $session->start();
    return $session;
}

function move()
{
    echo "move\n";
    fgets(STDIN);
}

function expect($expected, $actual)
{
    if ($expected !== $actual) {
        throw new Exception('expected ' . json_encode($expected) . ', got ' . json_encode($actual));
    }
}

[$us, $eu] = [cacheAt($argv[1], 1), cacheAt($argv[2], 1)];

$login = sessionAt($argv[1]);
$login->put('user', 'ann');
$login->save();
$id = $login->getId();
expect(true, $us->putMany(['a' => [1, 2], 'b' => 'two'], 600));
expect(true, $us->add('once', 'first', 600));
$lock = $us->lock('report', 600);
expect(true, $lock->get());
(new RateLimiter($us))->hit('login:ann', 600);
move();

expect('ann', sessionAt($argv[2], $id)->get('user'));
$login->invalidate();
expect(null, sessionAt($argv[2], $id)->get('user'));

expect(['a' => [1, 2], 'b' => 'two'], $eu->many(['a', 'b']));
expect(false, $eu->add('once', 'second', 600));

expect(false, $eu->lock('report', 600)->get());
expect(true, $lock->release());
expect(true, $eu->lock('report', 600)->get());

$passed = 1;
for ($attempt = 1; $attempt < 8; $attempt++) {
    $limiter = new RateLimiter($attempt % 2 ? $eu : $us);
    if (!$limiter->tooManyAttempts('login:ann', 3)) {
        $limiter->hit('login:ann', 600);
        $passed++;
    }
}
expect(3, $passed);

try {
    $us->connection()->pfadd('visitors', ['a']);
    echo "a refusal went unnoticed\n";
} catch (RedisException $refusal) {
    echo "ok\n";
}
