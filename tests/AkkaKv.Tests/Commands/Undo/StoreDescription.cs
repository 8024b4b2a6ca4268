using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Expiry;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Undo;

/// <summary>Describes the keys of <see cref="WritePatterns"/> and all indexes as a text.</summary>
internal static class StoreDescription
{
    public static readonly string[] IndexDefinitions =
    [
        "FT.CREATE hashes SCHEMA f1 AS text TEXT SORTABLE f2 AS tag TAG n1 AS number NUMERIC SORTABLE",
        "FT.CREATE json ON JSON SCHEMA $.s AS text TEXT SORTABLE $.a[0] AS tag TAG $.n AS number NUMERIC SORTABLE",
    ];

    private static readonly string[] IndexQueries =
    [
        "FT.SEARCH # * NOCONTENT WITHSORTKEYS SORTBY text", "FT.SEARCH # @number:[2,inf] NOCONTENT WITHSORTKEYS SORTBY number", "FT.SEARCH # t1* NOCONTENT",
        "FT.TAGVALS # tag",
    ];

    /// <summary>A store that was loaded from a snapshot has other encodings and no search indexes, so these count only within one store.</summary>
    public static string Of(TestNode node, bool isSameStore)
    {
        var text = new StringBuilder();
        foreach (var database in (Database[])[node.Store[1], node.Store[0]])
        {
            node.Line($"SELECT {database.Index}");
            foreach (var key in WritePatterns.Keys)
            {
                var kind = node.Do("TYPE", key).Text;
                text.Append($" key '{key}' {kind} {node.Ask("PEXPIRETIME", key)} {Read(node, key, kind, isSameStore)}");
                text.Append(isSameStore ? node.Ask("OBJECT", "ENCODING", key) : "");
            }

            text.Append($" {database.Count} {database.ExpiringCount} {database.NextExpireAtMs} {Read(database.Contents.ExpiringHashes)}");
            text.Append(isSameStore ? Read(database.Contents.ExpiringProducers) : "");
            text.AppendJoin(';', Enumerable.Range(0, 10).Select(label => node.Line($"TS.QUERYINDEX kind={label}")));
        }

        return isSameStore ? text + Search(node, "hashes") + Search(node, "json") : text.ToString();
    }

    private static string Search(TestNode node, string index) => string.Join(';', IndexQueries.Select(query =>
    {
        var reply = node.Do([.. query.Replace("#", index).Split(' ').Select(word => word.Replace(',', ' '))]);
        Assert.False(reply.IsError, reply.ToString());
        return reply;
    }));

    /// <summary>The index shows only its first key, so the keys are taken out and put back.</summary>
    private static string Read(ExpiringHashes index)
    {
        List<(byte[] Key, long TimeMs)> entries = [];
        while (index.Count > 0)
        {
            entries.Add((index.NextKey.ToArray(), index.NextExpiryMs));
            index.Remove(entries[^1].Key);
        }

        entries.ForEach(entry => index.Set(entry.Key, entry.TimeMs));
        return string.Join(' ', entries.Select(entry => $"'{Encoding.Latin1.GetString(entry.Key)}' {entry.TimeMs}"));
    }

    /// <summary>A dump is exact, but for some types it also shows the order of a table, or where the nodes end.</summary>
    private static string Read(TestNode node, string key, string kind, bool isSameStore) => kind switch
    {
        "hash" => string.Join(' ', node.Do("HKEYS", key).Items.Select(name => name.Text).Order(StringComparer.Ordinal).Chunk(500)
            .Select(names => node.Ask(["HPEXPIRETIME", key, "FIELDS", $"{names.Length}", .. names]) + node.Ask(["HMGET", key, .. names]))),
        "set" => node.Ask("SORT_RO", key, "ALPHA"),
        "zset" when isSameStore => node.Ask("ZRANGE", key, "0", "-1", "WITHSCORES"),
        "list" => node.Ask("LRANGE", key, "0", "-1"),
        "stream" when isSameStore => node.Ask("XINFO", "STREAM", key, "FULL", "COUNT", "0") + node.Ask("DUMP", key),
        "stream" => node.Ask("XRANGE", key, "-", "+") + node.Ask("XPENDING", key, "g", "-", "+", "9999") + node.Ask("XINFO", "GROUPS", key),
        "zset" => node.Ask("ZRANGE", key, "0", "-1"),
        "vectorset" => node.Ask("DEBUG", "DIGEST-VALUE", key) + node.Ask("VRANGE", key, "-", "+"),
        _ => node.Ask("DUMP", key),
    };
}
