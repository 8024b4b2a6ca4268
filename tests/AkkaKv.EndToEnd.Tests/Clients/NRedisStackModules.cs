using NRedisStack;
using NRedisStack.DataTypes;
using NRedisStack.Json.DataTypes;
using NRedisStack.Literals.Enums;
using NRedisStack.RedisStackCommands;
using StackExchange.Redis;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>
/// Exercises every JSON, filter, sketch and time series command through NRedisStack. Commands for which it has no method are sent with <c>ExecuteAsync</c>.
/// </summary>
internal sealed class NRedisStackModules(IDatabase database, RedisProtocol protocol)
{
    public async Task UseAllAsync()
    {
        await UseDocumentsAsync(database.JSON());
        await UseBloomFiltersAsync(database.BF());
        await UseCuckooFiltersAsync(database.CF());
        await UseCountMinSketchesAsync(database.CMS());
        await UseTopKAsync(database.TOPK());
        await UseTDigestsAsync(database.TDIGEST());
        await UseTimeSeriesAsync(database.TS());
    }

    private static void AssertItems<T>(IEnumerable<T> actual, params T[] expected) => Assert.Equal(expected, actual);

    private static IEnumerable<string?> Texts(IEnumerable<RedisResult>? replies) => replies!.Select(reply => (string?)reply);

    private static async Task CopyInChunksAsync(Func<long, Task<Tuple<long, byte[]>>> scan, Func<long, byte[], Task<bool>> load)
    {
        for (Tuple<long, byte[]> part = await scan(0); part.Item1 != 0; part = await scan(part.Item1))
        {
            Assert.True(await load(part.Item1, part.Item2));
        }
    }

    /// <summary>Builds a key name. All keys for one command family, such as JSON, share a hash slot, because some commands take several keys.</summary>
    private string Key(string family, string name) => $"{{nrs-{protocol}:{family}}}{name}";

    private async Task UseDocumentsAsync(JsonCommands json)
    {
        (string lamp, string desk, string absent) = (Key("json", "lamp"), Key("json", "desk"), Key("json", "absent"));
        Assert.True(await json.SetAsync(
            lamp, "$", new { name = "lämp", price = 20, stock = new { shop = 3, depot = 40 }, tags = (string[])["red", "tall"], lit = false }));
        Assert.False(await json.SetAsync(lamp, "$.price", "1", When.NotExists));
        Assert.Equal("lämp", await json.GetAsync<string>(lamp, "$.name"));
        Assert.Equal("{\n\t\"shop\": 3,\n\t\"depot\": 40\n}", (string?)await json.GetAsync(lamp, indent: "\t", newLine: "\n", space: " ", path: ".stock"));
        AssertItems(await json.GetEnumerableAsync<int>(lamp, "$.stock[?(@ > 10)]"), 40);
        Assert.True((await json.GetAsync(absent)).IsNull);
        Assert.True(await json.MSetAsync([new KeyPathValue(desk, "$", new { price = 90 }), new KeyPathValue(lamp, "$.name", "\"lamp\"")]));
        AssertItems(Texts(await json.MGetAsync([lamp, absent, desk], "$.price")), "[20]", null, "[90]");
        AssertItems(await json.TypeAsync(lamp, "$.*"), JsonType.STRING, JsonType.INTEGER, JsonType.OBJECT, JsonType.ARRAY, JsonType.BOOLEAN);

        AssertItems(await json.NumIncrbyAsync(lamp, "$.stock.*", 2), 5, 42);
        AssertNumber("22.5", await database.ExecuteAsync("JSON.NUMMULTBY", lamp, "$.price", 1.125));
        AssertNumber("25", await database.ExecuteAsync("JSON.NUMPOWBY", lamp, "$.stock.shop", 2));
        AssertItems(await json.ToggleAsync(lamp, "$.lit"), true);
        AssertItems(await json.StrAppendAsync(lamp, "shade", "$.name"), 9);
        AssertItems(await json.StrLenAsync(lamp, "$.*"), 9, null, null, null, null);

        AssertItems(await json.ArrAppendAsync(lamp, "$.tags", "new", 7), 4);
        AssertItems(await json.ArrInsertAsync(lamp, "$.tags", 1, "brass"), 5);
        AssertItems(await json.ArrIndexAsync(lamp, "$.tags", "tall"), 2);
        AssertItems(await json.ArrIndexAsync(lamp, "$.tags", "tall", start: 3), -1);
        AssertItems(Texts(await json.ArrPopAsync(lamp, "$.tags")), "7");
        AssertItems(await json.ArrTrimAsync(lamp, "$.tags", 1, 2), 2);
        AssertItems(await json.ArrLenAsync(lamp, ".tags"), 2);
        AssertItems(Texts(await json.RespAsync(lamp, ".tags")), "[", "brass", "tall");

        Assert.True(await json.MergeAsync(lamp, "$.stock", """{"depot":null,"van":1}"""));
        Assert.Equal(["shop", "van"], Assert.Single(await json.ObjKeysAsync(lamp, "$.stock")));
        AssertItems(await json.ObjLenAsync(lamp, "$"), 5);
        Assert.True(await json.DebugMemoryAsync(lamp) > 0);
        Assert.Contains("MEMORY", string.Concat((string[])(await database.ExecuteAsync("JSON.DEBUG", "HELP"))!));
        Assert.Equal(2, await json.ClearAsync(lamp, "$.stock.*"));
        Assert.Equal(1, await json.DelAsync(lamp, "$..van"));

        // Send JSON.FORGET directly, because NRedisStack's ForgetAsync sends JSON.DEL instead.
        Assert.Equal(1, (long)await database.ExecuteAsync("JSON.FORGET", desk));
        Assert.Contains("line 1 column 9", (await Assert.ThrowsAsync<RedisServerException>(() => json.SetAsync(lamp, "$", """{"name":}"""))).Message);
        Assert.Equal(
            """[{"name":"lampshade","price":22.5,"stock":{"shop":0},"tags":["brass","tall"],"lit":true}]""", (string?)await json.GetAsync(lamp, path: "$"));
    }

    /// <summary>Checks the result of a JSON arithmetic command, which is JSON text in RESP2 and an array in RESP3.</summary>
    private void AssertNumber(string expected, RedisResult reply) =>
        Assert.Equal($"[{expected}]", protocol == RedisProtocol.Resp2 ? (string?)reply : $"[{Assert.Single((RedisResult[])reply!)}]");

    private async Task UseBloomFiltersAsync(BloomCommands filters)
    {
        (string seen, string copy) = (Key("bf", "seen"), Key("bf", "copy"));

        // No expansion rate is passed, because ReserveAsync would send it without the EXPANSION keyword and it would be ignored. The default rate is 2.
        Assert.True(await filters.ReserveAsync(seen, errorRate: 0.001, capacity: 500));
        Assert.Contains("item exists", (await Assert.ThrowsAsync<RedisServerException>(() => filters.ReserveAsync(seen, 0.001, 500))).Message);
        Assert.True(await filters.AddAsync(seen, "ash"));
        AssertItems(await filters.MAddAsync(seen, "ash", "birch"), false, true);
        AssertItems(await filters.InsertAsync(seen, ["cedar", "birch"], nocreate: true), true, false);
        Assert.True(await filters.ExistsAsync(seen, "cedar"));
        Assert.Equal(3, await filters.CardAsync(seen));
        var info = await filters.InfoAsync(seen);
        AssertItems([info.Capacity, info.NumberOfFilters, info.NumberOfItemsInserted, info.ExpansionRate], 500, 1, 3, 2);
        await CopyInChunksAsync(position => filters.ScanDumpAsync(seen, position), (position, chunk) => filters.LoadChunkAsync(copy, position, chunk));
        AssertItems(await filters.MExistsAsync(copy, ["ash", "oak", "cedar"]), true, false, true);
        Assert.Equal("size:3", (string?)(await database.ExecuteAsync("BF.DEBUG", copy))[0]);
    }

    private async Task UseCuckooFiltersAsync(CuckooCommands filters)
    {
        (string seen, string copy) = (Key("cf", "seen"), Key("cf", "copy"));
        Assert.True(await filters.ReserveAsync(seen, capacity: 1024, bucketSize: 4, maxIterations: 30, expansion: 2));
        Assert.True(await filters.AddAsync(seen, "ash"));
        Assert.False(await filters.AddNXAsync(seen, "ash"));
        AssertItems(await filters.InsertAsync(seen, ["ash", "birch"]), true, true);
        AssertItems(await filters.InsertNXAsync(seen, ["birch", "cedar"]), false, true);
        Assert.Equal(2, await filters.CountAsync(seen, "ash"));
        Assert.True(await filters.DelAsync(seen, "birch"));
        Assert.False(await filters.ExistsAsync(seen, "birch"));
        var info = await filters.InfoAsync(seen);
        AssertItems([info.NumberOfBuckets, info.NumberOfFilters, info.NumberOfItemsInserted, info.NumberOfItemsDeleted], 256, 1, 3, 1);
        AssertItems([info.BucketSize, info.ExpansionRate, info.MaxIterations], 4, 2, 30);
        Assert.Equal("OK", (string?)await database.ExecuteAsync("CF.COMPACT", seen));
        await CopyInChunksAsync(position => filters.ScanDumpAsync(seen, position), (position, chunk) => filters.LoadChunkAsync(copy, position, chunk));
        AssertItems(await filters.MExistsAsync(copy, "ash", "birch", "cedar"), true, false, true);
        Assert.Contains("buckets:256 items:3", (string?)await database.ExecuteAsync("CF.DEBUG", copy));
    }

    private async Task UseCountMinSketchesAsync(CmsCommands sketches)
    {
        (string monday, string tuesday, string sum, string estimated) = (Key("cms", "monday"), Key("cms", "tuesday"), Key("cms", "sum"),
            Key("cms", "estimated"));
        foreach (string key in (string[])[monday, tuesday, sum])
        {
            Assert.True(await sketches.InitByDimAsync(key, width: 500, depth: 4));
        }

        AssertItems(await sketches.IncrByAsync(monday, [new("tea", 4), new("milk", 1)]), 4, 1);
        Assert.Equal(2, await sketches.IncrByAsync(tuesday, "tea", 2));
        Assert.True(await sketches.MergeAsync(sum, 2, [monday, tuesday], [1, 10]));
        AssertItems(await sketches.QueryAsync(sum, "tea", "milk", "rum"), 24, 1, 0);
        Assert.True(await sketches.InitByProbAsync(estimated, error: 0.01, probability: 0.01));
        var (ofSum, ofEstimated) = (await sketches.InfoAsync(sum), await sketches.InfoAsync(estimated));
        AssertItems([ofSum.Width, ofSum.Depth, ofSum.Count], 500, 4, 25);
        AssertItems([ofEstimated.Width, ofEstimated.Depth, ofEstimated.Count], 200, 7, 0);
    }

    private async Task UseTopKAsync(TopKCommands sketches)
    {
        string drinks = Key("topk", "drinks");
        Assert.True(await sketches.ReserveAsync(drinks, topk: 2, width: 100, depth: 4, decay: 0.75));
        AssertItems(Texts(await sketches.AddAsync(drinks, "tea", "milk")), null, null);
        AssertItems(Texts(await sketches.IncrByAsync(drinks, new("tea", 5), new("rum", 3))), null, "milk");
        AssertItems(await sketches.QueryAsync(drinks, "tea", "milk"), true, false);
        AssertItems(await sketches.CountAsync(drinks, "tea", "milk", "gin"), 6, 1, 0);
        AssertItems(Texts(await sketches.ListAsync(drinks, withcount: true)), "tea", "6", "rum", "3");
        var info = await sketches.InfoAsync(drinks);
        AssertItems([info.K, info.Width, info.Depth, info.Decay], 2, 100, 4, 0.75);
    }

    private async Task UseTDigestsAsync(TdigestCommands digests)
    {
        (string times, string merged) = (Key("tdigest", "times"), Key("tdigest", "merged"));
        Assert.True(await digests.CreateAsync(times, compression: 200));
        Assert.True(await digests.AddAsync(times, 30, 10, 50, 20, 40));
        Assert.Equal(10, await digests.MinAsync(times));
        Assert.Equal(50, await digests.MaxAsync(times));
        AssertItems(await digests.QuantileAsync(times, 0, 0.5, 1), 10, 30, 50);
        AssertItems(await digests.CDFAsync(times, 5, 30, 60), 0, 0.5, 1);
        AssertItems(await digests.RankAsync(times, 5, 20, 60), -1, 1, 5);
        AssertItems(await digests.RevRankAsync(times, 5, 20, 60), 5, 3, -1);
        AssertItems(await digests.ByRankAsync(times, 0, 1, 5), 10, 20, double.PositiveInfinity);
        AssertItems(await digests.ByRevRankAsync(times, 0, 1, 5), 50, 40, double.NegativeInfinity);
        Assert.Equal(15, await digests.TrimmedMeanAsync(times, 0, 0.4));
        Assert.True(await digests.MergeAsync(merged, 50, false, times, times));
        var info = await digests.InfoAsync(merged);
        AssertItems([info.Compression, info.Observations], 50, 10);
        Assert.True(await digests.ResetAsync(times));
        Assert.Equal(double.NaN, await digests.MinAsync(times));
    }

    private async Task UseTimeSeriesAsync(TimeSeriesCommands series)
    {
        (string heat, string hourly, string[] owner) = (Key("ts", "heat"), Key("ts", "hourly"), [$"owner=nrs-{protocol}"]);
        Assert.True(await series.CreateAsync(heat, new TsCreateParamsBuilder().AddLabels([new TimeSeriesLabel("owner", $"nrs-{protocol}")]).build()));
        Assert.True(await series.CreateAsync(hourly, new TsCreateParamsBuilder().build()));
        Assert.True(await series.AlterAsync(heat, new TsAlterParamsBuilder().AddRetentionTime(5000).build()));
        Assert.True(await series.CreateRuleAsync(heat, new TimeSeriesRule(hourly, 10, TsAggregation.Avg)));
        Assert.Equal(1, (long)await series.AddAsync(heat, new TsAddParamsBuilder().AddTimestamp(1).AddValue(0.5).build()));
        Assert.Equal(2, (await series.MAddAsync([(heat, 2, 1.5), (heat, 11, 3)])).Count);
        Assert.Equal(12, (long)series.IncrBy(heat, new TsIncrByParamsBuilder().AddValue(2).AddTimestamp(12).build()));
        Assert.Equal(13, (long)series.DecrBy(heat, new TsDecrByParamsBuilder().AddValue(1).AddTimestamp(13).build()));
        Assert.Equal(4, (await series.GetAsync(hourly, latest: true))!.Val);
        AssertItems((await series.RangeAsync(heat, 0, 2)).Select(sample => sample.Val), 0.5, 1.5);
        AssertItems((await series.RevRangeAsync(heat, 0, 2)).Select(sample => sample.Val), 1.5, 0.5);
        AssertItems((await series.MRangeAsync(0, 2, owner)).Single().values.Select(sample => sample.Val), 0.5, 1.5);
        AssertItems((await series.MRevRangeAsync(0, 2, owner)).Single().values.Select(sample => sample.Val), 1.5, 0.5);
        Assert.Equal(4, (await series.MGetAsync(owner)).Single().value.Val);
        var group = (await series.MRangeAsync(0, 2, owner, withLabels: true, groupbyTuple: ("owner", TsReduce.Max))).Single();
        Assert.Equal((owner[0], $"nrs-{protocol}", 2), (group.key, group.labels[0].Value, group.values.Count));
        Assert.Equal("owner", (await series.MGetAsync(owner, selectedLabels: ["owner"])).Single().labels.Single().Key);
        TimeSeriesInformation debug = await series.InfoAsync(heat, debug: true);
        Assert.Equal((hourly, 5), (debug.Rules!.Single().DestKey, debug.Chunks!.Single().Samples));
        AssertItems(await series.QueryIndexAsync(owner), heat);
        Assert.Equal(5, (await series.InfoAsync(heat)).TotalSamples);
        Assert.Equal(2, await series.DelAsync(heat, 12, 13));
        Assert.True(await series.DeleteRuleAsync(heat, hourly));
    }
}
