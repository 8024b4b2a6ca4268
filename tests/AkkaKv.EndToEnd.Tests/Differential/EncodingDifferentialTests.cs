using System.Text;
using AkkaKv.Definitions;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Tests that values switch between internal encodings at the same points as in Redis 8.8, by comparing OBJECT ENCODING of the key <c>k</c> after every
/// command.
/// </summary>
public sealed class EncodingDifferentialTests
{
    [RequiresProgram(ReferenceServer.Redis88Server)]
    public void A_list_is_a_quicklist_beyond_one_listpack_and_until_it_has_shrunk_to_half_of_one()
    {
        string element = new('x', 500);
        Compare(
        [
            .. Enumerable.Repeat($"RPUSH k {element}", 20), .. Enumerable.Repeat("RPOP k", 20),
            "RPUSH k a b", $"LSET k 0 {new string('x', 9000)}", "LSET k 0 a", "DEL k",
            "CONFIG SET list-max-listpack-size 6", .. Enumerable.Repeat("LPUSH k a", 8), .. Enumerable.Repeat("LPOP k", 6),
            "RPUSH k b b b b", "LINSERT k BEFORE a c", "RENAME k j", "COPY j k", "DEL k",
            "RPUSH k a a a b b b b", "LREM k 0 b", "RPUSH k 1 2 3 4 5 6", "LTRIM k 0 1",
        ]);
    }

    [RequiresProgram(ReferenceServer.Redis88Server)]
    public void A_set_is_an_intset_a_listpack_or_a_hashtable_by_its_limits() => Compare(
    [
        "CONFIG SET set-max-intset-entries 3 set-max-listpack-entries 5 set-max-listpack-value 4",
        "SADD k 1 2 3", "SADD k 4", "DEL k", "SADD k 1 2 3 4", "SADD k 5", "SADD k 6", "SREM k 1 2 3 4 5", "DEL k",
        "SADD k 1 2", "SADD k a", "SADD k abcd", "SADD k abcde", "DEL k", "SADD k -1000 1", "SADD k a", "DEL k",
        "SADD k a", "SADD k a a a a a", "SADD k a a a a a a", "DEL k", "SADD k 1", "SADD k 1 1 1 1", "DEL k", "SADD k a a a a a a", "DEL k",
        "SADD j a 1 2", "SADD i b 1 2", "SUNIONSTORE k i j", "SINTERSTORE k i j", "SDIFFSTORE k i j", "SMOVE j k a", "DEL k",
        "CONFIG SET set-max-intset-entries 2000 set-max-listpack-entries 2000", $"SADD k {string.Join(' ', Enumerable.Range(0, 1500))}", "SADD k a", "DEL k",
        "CONFIG SET set-max-listpack-entries 0", "SADD k a",
    ]);

    [RequiresProgram(ReferenceServer.Redis88Server)]
    public void Strings_and_sorted_sets_change_their_encoding_at_the_same_sizes() => Compare(
    [
        .. Enumerable.Range(38, 8).Select(length => $"SET k {new string('x', length)}"), "SET k 5", "OBJECT REFCOUNT k", "DEL k",
        "CONFIG SET zset-max-listpack-entries 2", "ZADD k 1 a 2 a", "ZADD k XX 1 b 2 c 3 d", "DEL k", "ZADD k 1 a 2 a 3 a",
    ]);

    private static void Compare(string[] commands)
    {
        using ReferenceRedisServer redis = new(ReferenceServer.Redis88);
        using RawConnection connection = redis.Connect();
        using EngineUnderTest engine = new(RedisVersion.Redis88);
        for (int i = 0; i < commands.Length; i++)
        {
            DifferentialTestCommand[] requests = [DifferentialTestCommand.Of(commands[i].Split(' ')), DifferentialTestCommand.Of("OBJECT", "ENCODING", "k")];
            string expected = string.Concat(connection.Execute([.. requests]).Select(Encoding.Latin1.GetString));
            string actual = string.Concat(requests.Select(engine.Execute).Select(Encoding.Latin1.GetString));
            Assert.True(expected == actual, $"Command {i}, {requests[0].Name}: redis-server has {expected}, akkakv {actual}");
        }
    }
}
