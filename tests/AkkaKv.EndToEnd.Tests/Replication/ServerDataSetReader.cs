using System.Globalization;
using System.Text;
using AkkaKv.EndToEnd.Tests.Differential;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>Reads all data of a server by commands, in a form that does not depend on the kind of server.</summary>
internal static class ServerDataSetReader
{
    public const int Databases = 16;

    /// <summary>Waits until a replica has its master's offset, then compares their data.</summary>
    public static async Task AssertReplicatedAsync(int master, int replica)
    {
        var offset = await OffsetAsync(master);
        await Eventually.TrueAsync($"{replica} has what {master} has", async () =>
            await RespConnection.InfoAsync(replica, "replication", "master_link_status") == "up" && await OffsetAsync(replica) >= offset);
        AssertSame(Read(master), replica);
    }

    /// <summary>Asserts that a server has the expected data, and otherwise fails with the lines that differ.</summary>
    public static void AssertSame(List<string> expected, int port)
    {
        Assert.NotEmpty(expected);
        var actual = Read(port);
        string[] differences = [.. expected.Except(actual).Take(8).Select(line => $"missing: {line}"),
            .. actual.Except(expected).Take(8).Select(line => $"extra:   {line}")];
        Assert.True(differences.Length == 0, string.Join('\n', differences));
    }

    /// <summary>A line for each key with its type and expiry, and one for each part of its value.</summary>
    public static List<string> Read(int port, int databases = Databases)
    {
        using var connection = new RawConnection(port);
        List<string> lines = [];
        for (var database = 0; database < databases; database++)
        {
            connection.Ask("SELECT", $"{database}");
            foreach (var key in connection.Ask("KEYS", "*").Items)
            {
                var name = Encoding.Latin1.GetString(key.Bytes);
                var type = connection.Ask("TYPE", name).Text;
                var prefix = $"{database} {Show(key)}";
                lines.Add($"{prefix} {type} until {connection.Ask("PEXPIRETIME", name).Integer}");
                lines.AddRange(Parts(connection, name, type).Select(part => $"{prefix} {part}"));
            }
        }

        return lines;
    }

    private static async Task<long> OffsetAsync(int port) =>
        long.Parse((await RespConnection.InfoAsync(port, "replication", "master_repl_offset"))!, CultureInfo.InvariantCulture);

    private static IEnumerable<string> Parts(RawConnection connection, string key, string type) => type switch
    {
        "string" => [Show(connection.Ask("GET", key))],
        "list" => connection.Ask("LRANGE", key, "0", "-1").Items.Select((element, index) => $"{index} {Show(element)}"),
        "set" => connection.Ask("SMEMBERS", key).Items.Select(Show),
        "zset" => connection.Ask("ZRANGE", key, "0", "-1", "WITHSCORES").Items.Chunk(2).Select(pair => $"{Show(pair[0])} {Score(pair[1].Text)}"),
        "hash" => Fields(connection, key),
        "stream" => Stream(connection, key),
        "vectorset" => connection.Ask("VRANGE", key, "-", "+").Items.Select(element =>
            $"{Show(element)} {Show(connection.Ask("VEMB", key, element.Text))} {Show(connection.Ask("VGETATTR", key, element.Text))}"),
        _ => throw new InvalidOperationException($"a key of type {type}"),
    };

    /// <summary>Normalises a sorted set score for comparison, because servers print different numbers of digits and only some keep the sign of zero.</summary>
    private static string Score(string text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out var score) ? (score == 0 ? 0 : score).ToString("R", CultureInfo.InvariantCulture) : text;

    private static IEnumerable<string> Fields(RawConnection connection, string key)
    {
        var pairs = connection.Ask("HGETALL", key).Items.Chunk(2).ToList();
        var expiries = connection.Ask(["HPEXPIRETIME", key, "FIELDS", $"{pairs.Count}", .. pairs.Select(pair => Encoding.Latin1.GetString(pair[0].Bytes))]);

        // Redis 7.0 has no field expiries, and answers the query for them with an error.
        return pairs.Select((pair, index) => $"{Show(pair[0])} {Show(pair[1])} until {(expiries.IsError ? -1 : expiries[index].Integer)}");
    }

    /// <summary>
    /// Describes a stream for comparison between servers. Delivery counts, idle consumers and entries-read are left out, because even Redis and Valkey do not
    /// replicate every change to them.
    /// </summary>
    private static IEnumerable<string> Stream(RawConnection connection, string key)
    {
        yield return $"last id {Field(connection.Ask("XINFO", "STREAM", key), "last-generated-id")}";
        foreach (var entry in connection.Ask("XRANGE", key, "-", "+").Items)
        {
            yield return Show(entry);
        }

        foreach (var group in connection.Ask("XINFO", "GROUPS", key).Items)
        {
            yield return $"group {Show(group[1])} at {Field(group, "last-delivered-id")}";
            foreach (var pending in connection.Ask("XPENDING", key, Encoding.Latin1.GetString(group[1].Bytes), "-", "+", "100000").Items)
            {
                yield return $"group {Show(group[1])} pending {Show(pending[0])} for {Show(pending[1])}";
            }
        }
    }

    private static string Field(RespValue map, string name) => Show(map.Items.Chunk(2).First(pair => pair[0].Text == name)[1]);

    private static string Show(RespValue value) =>
        value.Items.Count > 0 ? $"[{string.Join(' ', value.Items.Select(Show))}]" : DifferentialTestCommand.Quote(value.Bytes);
}
