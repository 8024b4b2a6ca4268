# redis-rb in cluster mode increments each key named on standard input, and prints the reply or the error. Usage: counter.rb redis-rb PORT...
require 'redis'

$stdout.sync = true
client = Redis.new(cluster: ARGV.drop(1).map { |port| "redis://127.0.0.1:#{port}" })
$stdin.each_line do |line|
  puts client.incr(line.chomp)
rescue StandardError => e
  puts e.inspect
end
