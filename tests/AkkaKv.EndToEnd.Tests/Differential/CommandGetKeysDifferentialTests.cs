using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Compares COMMAND GETKEYS and GETKEYSANDFLAGS of every command with a real redis-server, using random arguments.</summary>
public sealed class CommandGetKeysDifferentialTests
{
    private const int RequestsPerCommand = 40;
    private const int ArgumentsBeyondMinimumMax = 6;

    /// <summary>
    /// The commands whose key extraction is not compared with Redis's. For MIGRATE and XREADGROUP, Redis finds the keys by a different method when KEYS or
    /// STREAMS is the second to last argument. ZRANK and ZREVRANK accept more arguments in AkkaKv than in Redis 7.0.
    /// </summary>
    private static readonly string[] Excluded = ["migrate", "xreadgroup", "zrank", "zrevrank"];

    private static readonly string[] Words =
    [
        "", "0", "1", "2", "3", "-1", "+2", "02", " 1", "1.5", "a", "b", "abc", "99999999999", "9223372036854775807", "STORE", "KEYS", "STREAMS", "GET", "SET",
        "BY", "COUNT", "AUTH",
        "LIMIT", "WEIGHTS", "STOREDIST", "LEFT", "store", "streams", "OVERFLOW", "INCRBY",
    ];

    [RequiresProgram("redis-server")]
    public void The_keys_of_a_request_are_those_that_redis_server_finds()
    {
        using TestNode node = new();
        using ReferenceRedisServer redis = new();
        using RawConnection connection = redis.Connect();
        Random random = new(1);
        List<string> wrong = [];
        foreach (RespValue command in connection.Ask("COMMAND").Items.Where(command => !Excluded.Contains(command[0].Text)))
        {
            foreach (RespValue row in (RespValue[])[command, .. command[9].Items])
            {
                Compare(node, connection, row, random, wrong);
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    private static void Compare(TestNode node, RawConnection connection, RespValue row, Random random, List<string> wrong)
    {
        string[] name = row[0].Text.Split('|');
        int least = (int)Math.Abs(row[1].Integer) - name.Length;
        for (int i = 0; i < RequestsPerCommand; i++)
        {
            int count = i == 0 ? 0 : Math.Max(0, least) + random.Next(ArgumentsBeyondMinimumMax);
            string subcommand = i % 2 == 0 ? "GETKEYS" : "GETKEYSANDFLAGS";
            string[] request = ["COMMAND", subcommand, .. name, .. Enumerable.Range(0, count).Select(_ => Words[random.Next(Words.Length)])];
            string theirs = connection.Ask(request).ToString();
            string ours = node.Do(request).ToString();
            if (theirs != ours)
            {
                wrong.Add($"{DifferentialTestCommand.Of(request)}: {theirs} is {ours} here");
            }
        }
    }
}
