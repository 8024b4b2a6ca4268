using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Scripts;

namespace AkkaKv.Tests.Commands;

public sealed class DeclaredKeyProofTests
{
    [Theory]
    [InlineData("return ARGV[1]")]
    [InlineData("#!lua flags=no-writes\nreturn redis.pcall('get', KEYS[#KEYS])")]
    [InlineData("if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call(\"DEL\", KEYS[1]) end return redis.error_reply('no')")]
    [InlineData("local key = KEYS[1] local now = redis.call('TIME')[1] redis.call('ZADD', key, now, ARGV[1] .. now) return {key, now}")]
    [InlineData("local from, to, limit = KEYS[1], KEYS[2], tonumber(ARGV[1]) return redis.call('RPOPLPUSH', from, to)")]
    [InlineData("for i, key in ipairs(KEYS) do redis.call('SET', key, ARGV[i], 'PX', 5) end")]
    [InlineData("redis.call('DEL', unpack(KEYS)) redis.call('RPUSH', KEYS[1], unpack(ARGV)) -- redis.call('GET', 'other')")]
    public void Plain_uses_of_KEYS_are_proved(string source) => Assert.True(Holds(source));

    [Theory]
    [InlineData("redis.call('GET', 'other')")]
    [InlineData("redis.call('GET', KEYS[1] .. ':id')")]
    [InlineData("redis.call('GET', KEYS[1]:upper())")]
    [InlineData("redis.call('GET', redis.call('GET', KEYS[1]))")]
    [InlineData("redis.call('DEL', KEYS[1], unpack(ARGV))")]
    [InlineData("redis.call('RENAME', KEYS[1], ARGV[1])")]
    [InlineData("redis.call('BITOP', unpack(ARGV))")]
    [InlineData("redis.call('SORT', KEYS[1], 'STORE', 'other')")]
    [InlineData("redis.call('SPUBLISH', 'channel', 1)")]
    [InlineData("redis.call('OBJECT', 'FREQ', 'other')")]
    [InlineData("redis.call(ARGV[1], KEYS[1], 'other')")]
    [InlineData("redis.call('RPOP' .. 'LPUSH', KEYS[1], 'other')")]
    [InlineData("server.call('GET', 'other')")]
    [InlineData("local call = redis.call call('GET', 'other')")]
    [InlineData("redis['call']('GET', 'other')")]
    [InlineData("_G.redis.call('GET', 'other')")]
    [InlineData("KEYS[1], ARGV[1] = 'other', 1 redis.call('GET', KEYS[1])")]
    [InlineData("table.insert(KEYS, 'other') redis.call('DEL', unpack(KEYS))")]
    [InlineData("local _, all = ipairs(KEYS) all[1] = 'other' redis.call('GET', KEYS[1])")]
    [InlineData("local function unpack() return 'other' end redis.call('DEL', unpack(KEYS))")]
    [InlineData("local key = KEYS[1] or 'other' redis.call('GET', key)")]
    [InlineData("local key = KEYS[1] key = key .. 1 redis.call('GET', key)")]
    [InlineData("local one, two = KEYS[1], 'other' redis.call('GET', two)")]
    [InlineData("local key = KEYS[1] local function get(key) return redis.call('GET', key) end return get('other')")]
    [InlineData("local key = KEYS[1] for _, key in ipairs(ARGV) do redis.call('GET', key) end")]
    [InlineData("for index, key in ipairs(KEYS) do redis.call('GET', index) end")]
    public void A_script_that_can_name_another_key_is_not(string source) => Assert.False(Holds(source));

    [Fact]
    public void No_text_around_a_call_with_another_key_hides_it()
    {
        var random = new Random(1);
        string[] pieces = ["local", "key", "KEYS", "KEYS[1]", "=", ",", "(", ")", "[", "]", ".", "for", "in", "ipairs(KEYS)", "do", "function", "redis.call"];
        for (int round = 0; round < 20_000; round++)
        {
            string source = $"{Noise()} ; redis.call('GET', ARGV[1]) {Noise()}";
            Assert.False(Holds(source), source);
        }

        string Noise() => string.Join(' ', random.GetItems(pieces, random.Next(8)));
    }

    private static bool Holds(string source) => DeclaredKeyProof.Holds(CommandTable.Default, Encoding.UTF8.GetBytes(source));
}
