using System.Globalization;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Node;

/// <summary>
/// Tests that large values, which the server receives directly into the memory where they will be stored, stay intact whatever commands a client uses.
/// </summary>
public sealed class LargeValueTests
{
    private static readonly int[] Lengths = [16_384, 32_768, 65_536, 1_000_001, 20_000_000];

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public Task Portable_sockets_store_what_was_sent_too() => Every_command_stores_what_was_sent_and_so_does_the_append_only_file(isPortable: true);

    [Theory]
    [InlineData(false)]
    public async Task Every_command_stores_what_was_sent_and_so_does_the_append_only_file(bool isPortable)
    {
        Dictionary<string, string> environment = isPortable ? new() { ["DOTNET_AKKAKV_PORTABLE_SOCKETS"] = "1" } : [];
        using DataNode node = await DataNode.StartAsync(environment, "akkakv.persistence.appendonly=on");
        using (RespConnection client = await node.ConnectAsync())
        {
            foreach (int length in Lengths)
            {
                // Pipeline all requests, so that one value ends and the next begins in the same buffer.
                string value = Text(length, length);
                string[][] requests =
                [
                    ["SET", $"set:{length}", value], ["SET", $"set:{length}", Text(length, length + 1), "EX", "1000"], ["APPEND", $"set:{length}", "."],
                    ["HSET", $"hash:{length}", "before", "1", "field", value, "after", "2"], ["RPUSH", $"list:{length}", value, value],
                    ["MULTI"], ["SET", $"queued:{length}", value], ["EXEC"],
                    ["EVAL", "return redis.call('SET', KEYS[1], ARGV[1])", "1", $"script:{length}", value],
                    ["MSET", $"first:{length}", value, $"second:{length}", value], ["GETRANGE", $"set:{length}", $"{length - 3}", "-1"],
                ];
                Task sending = Task.Run(async () =>
                {
                    foreach (string[] request in requests)
                    {
                        await client.SendAsync(request);
                    }
                });
                RespValue last = RespValue.Null;
                foreach (string[] _ in requests)
                {
                    last = await client.ReceiveAsync();
                    Assert.False(last.IsError, last.Text);
                }

                await sending;
                Assert.Equal(Text(length, length + 1)[^3..] + ".", last.Text);
            }

            await AssertThereAsync(client);
            await client.SendAsync("SHUTDOWN");
        }

        await node.RestartAsync();
        using RespConnection again = await node.ConnectAsync();
        await AssertThereAsync(again);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_reply_keeps_its_value_whatever_later_requests_do(bool isPortable)
    {
        Dictionary<string, string> environment = isPortable ? new() { ["DOTNET_AKKAKV_PORTABLE_SOCKETS"] = "1" } : [];
        using DataNode node = await DataNode.StartAsync(environment);
        using RespConnection client = await node.ConnectAsync();
        foreach (int length in Lengths)
        {
            string value = Text(length, length);
            string[][] requests =
            [
                ["SET", "key", value], ["GET", "key"], ["SETRANGE", "key", "1", "#"], ["MGET", "key", "key"], ["APPEND", "key", "end"], ["GET", "key"],
                ["SET", "key", "short", "GET"],
                ["SET", "key", value], ["MULTI"], ["GET", "key"], ["SETRANGE", "key", "1", "#"], ["GET", "key"], ["EXEC"], ["GETDEL", "key"], ["GET", "key"],
            ];

            // Send all requests before reading any reply, so that the server executes as many as it can while its replies are unread.
            foreach (string[] request in requests)
            {
                await client.SendAsync(request);
            }

            var replies = new List<RespValue>();
            foreach (string[] _ in requests)
            {
                replies.Add(await client.ReceiveAsync());
            }

            string changed = value[..1] + "#" + value[2..];
            Assert.Equal(value, replies[1].Text);
            Assert.All(replies[3].Items, item => Assert.Equal(changed, item.Text));
            Assert.Equal(changed + "end", replies[5].Text);
            Assert.Equal(changed + "end", replies[6].Text);
            Assert.Equal([value, changed], [replies[12].Items[0].Text, replies[12].Items[2].Text]);
            Assert.Equal(changed, replies[13].Text);
            Assert.True(replies[14].IsNull);
        }
    }

    [Fact]
    public async Task A_client_that_disconnects_in_the_middle_of_a_value_leaks_no_memory()
    {
        using DataNode node = await DataNode.StartAsync("akkakv.persistence.save=");
        using RespConnection client = await node.ConnectAsync();
        await client.CallAsync("PING");
        long before = await UsedAsync(client);
        for (int i = 0; i < 20; i++)
        {
            using RespConnection leaving = await node.ConnectAsync();
            await leaving.SendRawAsync("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$100000000\r\n" + new string('x', 5_000_000));
            if (i % 2 == 0)
            {
                Assert.InRange((await client.CallAsync("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes")).Integer, 1, 2);
            }
        }

        await Eventually.TrueAsync("the memory", async () => await UsedAsync(client) < before + 1_000_000);
        Assert.Equal(0, (await client.CallAsync("EXISTS", "k")).Integer);
    }

    [Fact]
    public async Task A_request_may_be_as_long_as_the_query_buffer()
    {
        using DataNode node = await DataNode.StartAsync("akkakv.persistence.save=");
        using RespConnection client = await node.ConnectAsync();
        await client.CallAsync("CONFIG", "SET", "client-query-buffer-limit", "1mb");

        // First send a large request to grow the server's receive buffer, so that much of the next request has already arrived when the server checks its
        // length.
        await client.CallAsync(["MSET", .. Enumerable.Range(0, 100).SelectMany(number => (string[])[$"key:{number}", Text(5000, number)])]);
        for (int i = 0; i < 3; i++)
        {
            Assert.Equal("OK", (await client.CallAsync("SET", "large", Text(1_040_000, i))).Text);
        }

        await Assert.ThrowsAnyAsync<IOException>(() => client.CallAsync("SET", "large", Text(1_100_000, 0)));
    }

    [Fact]
    public async Task A_value_is_not_counted_twice_when_memory_is_limited()
    {
        using DataNode node = await DataNode.StartAsync(
            "akkakv.persistence.save=", "akkakv.keyspace.max-memory=50mb", "akkakv.keyspace.eviction.policy=allkeys-lru");
        using RespConnection client = await node.ConnectAsync();
        for (int i = 0; i < 5; i++)
        {
            await client.CallAsync("SET", $"small:{i}", "1");
        }

        for (int i = 0; i < 10; i++)
        {
            // Send both requests together, so that the second is executed before the connection receives anything else.
            await client.SendRawAsync(
                $"*3\r\n$3\r\nSET\r\n$5\r\nlarge\r\n$20000000\r\n{Text(20_000_000, i)}\r\n*3\r\n$3\r\nSET\r\n$7\r\nsmall:0\r\n$1\r\n1\r\n");
            Assert.Equal("OK", (await client.ReceiveAsync()).Text);
            Assert.Equal("OK", (await client.ReceiveAsync()).Text);
        }

        Assert.Equal(6, (await client.CallAsync("DBSIZE")).Integer);
    }

    private static async Task AssertThereAsync(RespConnection client)
    {
        foreach (int length in Lengths)
        {
            string value = Text(length, length);
            Assert.True(
                Text(length, length + 1) + "." == (await client.CallAsync("GET", $"set:{length}")).Text, $"The value of {length} bytes is another one.");
            Assert.True(value == (await client.CallAsync("HGET", $"hash:{length}", "field")).Text);
            Assert.True(value == (await client.CallAsync("LINDEX", $"list:{length}", "1")).Text);
            foreach (string name in (string[])["queued", "script", "first", "second"])
            {
                Assert.True(value == (await client.CallAsync("GET", $"{name}:{length}")).Text, $"{name} of {length} bytes");
            }
        }
    }

    /// <summary>Returns random letters that repeat with a prime period, so that data copied to the wrong offset is detected.</summary>
    private static string Text(int length, int seed) => string.Create(length, new Random(seed), static (text, random) =>
    {
        Span<char> period = text[..Math.Min(text.Length, 100_003)];
        random.GetItems("abcdefghijklmnopqrstuvwxyz", period);
        for (int at = period.Length; at < text.Length; at += period.Length)
        {
            period[..Math.Min(period.Length, text.Length - at)].CopyTo(text[at..]);
        }
    });

    private static async Task<long> UsedAsync(RespConnection client) => long.Parse(
        (await client.CallAsync("INFO", "memory")).Text.Split("\r\n")
            .First(line => line.StartsWith("used_memory:", StringComparison.Ordinal))["used_memory:".Length..],
        CultureInfo.InvariantCulture);
}
